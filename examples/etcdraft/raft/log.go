package raft

// Index is the position of an entry in the log, from 1.
type Index uint16

// Term is a term, from 1.
type Term uint8

// Log is the log of a server without the data of the entries. Terms never decrease in a log,
// so Log[t] is the index of the last entry of term t or an earlier one. Log[0] is 0.
//
// An entry is identified by its index and term. ElectionSafety makes sure of that.
type Log []Index

// last returns the index of the last entry, or 0 if the log is empty.
func (l Log) last() Index { return l[len(l)-1] }

// term returns the term of entry i, or 0 if there is none.
func (l Log) term(i Index) Term {
	if i == 0 || i > l.last() {
		return 0
	}
	// l[t] is the index of the last entry of term t or an earlier one. Find the first term that reaches i.
	t := Term(1)
	for l[t] < i {
		t++
	}
	return t
}

// add appends n entries of term t. The log must have no entry of a later term. l[u] is the index of the last entry of
// term u or an earlier one, so it grows by n for every u from t on.
func (l Log) add(t Term, n Index) {
	for ; int(t) < len(l); t++ {
		l[t] += n
	}
}

// truncate removes the entries after index i. A Log stores the index at which each term ends, so it limits these to i.
func (l Log) truncate(i Index) {
	for term, end := range l {
		l[term] = min(end, i)
	}
}

// replace replaces the entries after i by the entries of m after i.
func (l Log) replace(i Index, m Log) {
	// l[t] is the number of entries whose term is at most t. Count these again for each t.
	for t := range l {
		kept := min(l[t], i)      // those of l up to i
		added := max(m[t], i) - i // those of m after i, or 0 if there are none
		l[t] = kept + added
	}
}

// agreed returns the last index up to which l and m have the same entries. It compares, term by term, the index at
// which that term ends.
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
	// l[t] is the index of the last entry of term t or an earlier one. If l is shorter, that covers the whole log.
	if int(t) < len(l) {
		i = min(i, l[t])
	}
	return i, l.term(i)
}
