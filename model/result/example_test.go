package result_test

import (
	"fmt"

	"mc/model/result"
)

// A search passes only if all its results do. A property that it has not decided is no pass.
func ExampleSearch_Passed() {
	search := result.Search{Results: []result.Result{
		{Property: "Mutex", Verdict: result.Holds},
		{Property: "Served", Verdict: result.Incomplete},
	}}
	fmt.Println(search.Result("Mutex").Status(), search.Result("Served").Status(), search.Passed())
	// Output: passed incomplete false
}
