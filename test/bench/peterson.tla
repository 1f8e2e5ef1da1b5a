------------------------------ MODULE peterson ------------------------------
(* Peterson's lock: the twin of mc's spec peterson. A process is at line 0 when
   noncritical, then at the lines 3l-2, 3l-1 and 3l of each level l, then at
   Critical. *)
EXTENDS Naturals

CONSTANT N \* processes

VARIABLES at, last

Procs == 1..N
Critical == 3 * (N - 1) + 1
Level(p) == (at[p] + 1) \div 3

Move(p) == at' = [at EXCEPT ![p] = IF @ = Critical THEN 0 ELSE @ + 1]

Init == at = [p \in Procs |-> 0] /\ last = [l \in 1..(N - 1) |-> 0]

Next == \E p \in Procs :
  /\ Move(p)
  /\ IF at[p] % 3 = 2
       THEN last' = [last EXCEPT ![Level(p)] = p]
       ELSE last' = last
  /\ (at[p] % 3 = 0 /\ at[p] /= 0) =>
       \/ last[Level(p)] /= p
       \/ \A q \in Procs \ {p} : Level(q) < Level(p)

Spec == Init /\ [][Next]_<<at, last>>

Mutex == \A p, q \in Procs : at[p] = Critical /\ at[q] = Critical => p = q
=============================================================================
