package concurrent

import (
	"sync"
	"testing"

	"mc/modeltest"
)

// queue stands for the three queues in docs/gocode.md.
type queue struct {
	mu     sync.Mutex
	jobs   []uint8
	ready  chan struct{}
	passOn bool // whether Get wakes the next goroutine if there are more jobs
}

func (q *queue) wake() {
	select {
	case q.ready <- struct{}{}:
	default:
	}
}

func (q *queue) put(j uint8) {
	q.mu.Lock()
	q.jobs = append(q.jobs, j)
	q.mu.Unlock()
	q.wake()
}

func (q *queue) get() uint8 {
	for {
		q.mu.Lock()
		if len(q.jobs) > 0 {
			j := q.jobs[0]
			q.jobs = q.jobs[1:]
			if q.passOn && len(q.jobs) > 0 {
				defer q.wake()
			}
			q.mu.Unlock()
			return j
		}
		q.mu.Unlock()
		<-q.ready
	}
}

func testQueue(t *testing.T, room int, passOn bool, atOnce int) {
	t.Helper()
	modeltest.Concurrent(t, queueSpec, modeltest.Adapter[*queue, jobs]{
		New:    func(testing.TB, jobs) *queue { return &queue{ready: make(chan struct{}, room), passOn: passOn} },
		Do:     modeltest.Steps{"Put": (*queue).put, "Get": (*queue).get},
		Waits:  []string{"Get"},
		AtOnce: atOnce,
	})
}

// Put signals before Get waits.
func TestBugQueueWakeup(t *testing.T) { testQueue(t, 0, false, 3) }

// Two calls of Put leave one signal for two calls of Get.
func TestBugQueueFour(t *testing.T) { testQueue(t, 1, false, 4) }

func TestOKQueue(t *testing.T) { testQueue(t, 1, true, 4) }
