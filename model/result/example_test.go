package result_test

import (
	"fmt"

	"mc/model/result"
)

// A search passes only if it has decided each requested property.
func ExampleSearch_Passed() {
	search := result.Search{Results: []result.Result{
		{Property: "Mutex", Verdict: result.Incomplete},
		{Property: "Served", Verdict: result.Incomplete},
	}}
	search.Decide([]result.Result{{Property: "Mutex", Verdict: result.Holds}})
	fmt.Println(search.Result("Mutex").Status(), search.Result("Served").Status(), search.Passed())
	// Output: passed incomplete false
}
