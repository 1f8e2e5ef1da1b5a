package simulation

import (
	"slices"
)

// choose returns the position of a random successor in the batch, or -1 if all successors are
// outside the constraint.
//
// Choosing all steps with the same probability finds few bugs. Many bugs occur only if one action
// is delayed while another is taken repeatedly, and the probability of that falls with every step.
// For example, such walks hardly ever commit in two-phase commit with seven managers, since any
// manager may abort first.
//
// So every walk has its own weights. Each action and each instance gets a random power of two from
// 1 to 1/128. The probability of an instance is proportional to its own weight times the weight of
// its action. Groce, Zhang, Eide, Chen and Regehr ("Swarm Testing", 2012) exclude some features
// from each test. Here a low weight only delays an action, so a walk can always continue.
//
// The variants were compared on 109 discoveries in ten scenarios of bcsid-map, two-phase and
// die-hard, with nine seeds each and 3,000 walks. This variant missed none of the 981 trials. With
// weights for actions only, walks missed 1; with weights for instances only, 5. Choosing an
// instance with equal probabilities missed 32, and choosing first an action and then an instance
// missed 39.
func (w *walker) choose() int {
	w.weigh()
	for len(w.choices) > 0 {
		choice := w.pickWeighted()
		position := w.choices[choice]
		inConstraint, evalErr := w.Evaluator.InConstraint(w.Batch.State(position))
		if inConstraint || evalErr != nil {
			// If Constraint has failed, the walk goes there too: expanding the state then records
			// the spec error.
			return position
		}
		w.Pruned++
		w.choices = slices.Delete(w.choices, choice, choice+1)
		w.weights = slices.Delete(w.weights, choice, choice+1)
	}
	return -1
}

// pickWeighted returns a random index into w.weights, with a probability that is proportional to
// the weight.
func (w *walker) pickWeighted() int {
	var total uint64
	for _, weight := range w.weights {
		total += weight
	}
	k := 0
	n := w.random.Uint64N(total)
	for n >= w.weights[k] {
		n -= w.weights[k]
		k++
	}
	return k
}

// weigh computes the weight of each choice. The weights are derived from a hash, so that they stay
// the same throughout the walk.
func (w *walker) weigh() {
	const maxHalvings = 7
	const maxWeight = 1 << (2 * maxHalvings) // so the least weight is 1
	// The seeds differ, so that an action and a label with the same number get independent results.
	actionSeed := w.weightSeed
	instanceSeed := ^w.weightSeed
	w.weights = w.weights[:0]
	actions := w.sim.m.Actions
	action := 0
	for _, i := range w.choices {
		label := w.Batch.Labels[i]
		// The choices are ordered by action.
		for int(label-actions[action].First) >= actions[action].Instances {
			action++
		}
		actionHalvings := spread(actionSeed+uint64(action)) % (maxHalvings + 1)
		instanceHalvings := spread(instanceSeed+uint64(label)) % (maxHalvings + 1)
		w.weights = append(w.weights, maxWeight>>(actionHalvings+instanceHalvings))
	}
}

// spread returns a hash of x. It is the final part of SplitMix64 (Steele, Lea and
// Flood, "Fast Splittable Pseudorandom Number Generators", 2014).
func spread(x uint64) uint64 {
	x *= 0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}
