package symmetry

const TriesPerStop = triesPerStop
