//go:build !js

package explore

import (
	"bytes"
	"fmt"
	"io"
	"net/http"

	"github.com/dgraph-io/ristretto/v2"

	"mc/model"
)

// maxQuestion is the maximum size of a question in bytes.
const maxQuestion = 1 << 20

// maxAnswers is the size of the answers that a server keeps, so that a reader who opens a link
// again does not wait for the same search. An answer depends only on its question.
const maxAnswers = 64 << 20

// Handler serves the page at /TOKEN/ and answers its questions. The host is the address of
// the server, such as 127.0.0.1:8080. Requests with another Host header are refused, so that
// no other site can use its own name for this address to read the answers.
func Handler(specs []*model.Entry, host, token string) (http.Handler, error) {
	var page bytes.Buffer
	if err := (&Page{}).Write(&page); err != nil {
		return nil, err
	}
	answers, err := ristretto.NewCache(&ristretto.Config[string, []byte]{NumCounters: 100_000, MaxCost: maxAnswers, BufferItems: 64})
	if err != nil {
		return nil, err
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /"+token+"/{$}", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
		_, _ = w.Write(page.Bytes())
	})
	mux.HandleFunc("POST /"+token+"/ask", func(w http.ResponseWriter, r *http.Request) {
		question, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxQuestion))
		if err != nil {
			http.Error(w, "the question is too long", http.StatusRequestEntityTooLarge)
			return
		}
		w.Header().Set("Content-Type", "application/x-ndjson")
		answer, known := answers.Get(string(question))
		if known {
			_, _ = w.Write(answer)
			return
		}
		answer = Answer(r.Context(), specs, question, func(states uint64) {
			fmt.Fprintln(w, states)
			_ = http.NewResponseController(w).Flush()
		})
		if r.Context().Err() == nil {
			answers.Set(string(question), answer, int64(len(question)+len(answer)))
		}
		_, _ = w.Write(answer)
	})
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "no-store")
		w.Header().Set("Referrer-Policy", "no-referrer") // the address contains the token
		w.Header().Set("X-Content-Type-Options", "nosniff")
		w.Header().Set("X-Frame-Options", "DENY")
		if r.Host != host {
			http.Error(w, "unknown host", http.StatusForbidden)
			return
		}
		mux.ServeHTTP(w, r)
	}), nil
}
