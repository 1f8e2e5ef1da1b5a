package raft

// Index is the position of an entry in the log, from 1.
type Index uint16

// Term is a term, from 1.
type Term uint8

// Log is the log of a server without the data of the entries. Terms never decrease in a log,
// so Log[t] is the index of the last entry of term t or an earlier one. Log[0] is 0.
type Log []Index

// last returns the index of the last entry, or 0 if the log is empty.
func (l Log) last() Index { return l[len(l)-1] }

// term returns the term of entry i, or 0 if there is none.
func (l Log) term(i Index) Term {
	if i == 0 || i > l.last() {
		return 0
	}
	t := Term(1)
	for l[t] < i {
		t++
	}
	return t
}

// add appends n entries of term t. The log must have no entry of a later term.
func (l Log) add(t Term, n Index) {
	for ; int(t) < len(l); t++ {
		l[t] += n
	}
}

// truncate removes the entries after index i.
func (l Log) truncate(i Index) {
	for term, end := range l {
		l[term] = min(end, i)
	}
}

// replace replaces the entries after i by the entries of m after i.
func (l Log) replace(i Index, m Log) {
	for t := range l {
		kept := min(l[t], i)      // those of l up to i
		added := max(m[t], i) - i // those of m after i, or 0 if there are none
		l[t] = kept + added
	}
}

// agreed returns the last index up to which l and m have the same entries.
func (l Log) agreed(m Log) Index {
	for term := range l {
		endInL, endInM := l[term], m[term]
		if endInL != endInM {
			// The term ends earlier in one log, so the logs differ from the next entry on.
			return min(endInL, endInM)
		}
	}
	return l.last()
}

// findConflictByTerm returns the last entry up to i with a term of at most t, and its term.
func (l Log) findConflictByTerm(i Index, t Term) (Index, Term) {
	if int(t) < len(l) {
		i = min(i, l[t])
	}
	return i, l.term(i)
}
