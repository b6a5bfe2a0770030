//go:build medium

package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/ramaworkshop/ramaworkshop/cluster/local"
	"github.com/ramaworkshop/ramaworkshop/exercises"
)

// save writes the learner's file of an exercise, and returns its path.
func (r *recorder) save(id string, text []byte) string {
	files, _ := filepath.Glob(filepath.Join(r.home, "ramaworkshop", "*", id, "main.go"))
	if len(files) != 1 {
		r.cancel(fmt.Errorf("the workshop folder has no exercise %s", id))
		return ""
	}
	r.ok(os.WriteFile(files[0], text, 0o644))
	return files[0]
}

// recordDemo records the tour as the animation demo.svg.
func (r *recorder) recordDemo() {
	const enter, left, right = "\r", "\x1b[D", "\x1b[C"
	t := r.start(80, 24, "tour", "--no-motion")
	defer t.close()
	step := func(key string, times int, caption string) {
		for range times {
			t.press(key).capture(0.9, caption)
		}
	}
	t.capture(2, "ramaworkshop tour")
	t.press(enter).await("task 3").capture(1.5, "Type your name.")
	for _, letter := range "mia" {
		t.press(string(letter)).capture(0.4, "Type your name.")
	}
	t.press(enter).await("appended").capture(0.9, "Watch where it lands.")
	step(right, 5, "Watch where it lands.")
	t.press(enter).await("is wrong").capture(4, "A count goes wrong.")
	t.press(enter).await("swapped").capture(3, "Find the bug.")
	t.press(enter).await(`Count\): 3`).capture(3, "Fix two lines.")
	t.press(enter).await("rewind")
	step(left, 5, "Step backward.")
	t.press(enter).await("Friends/0 +leader").capture(3, "Crash the leader.")
	t.press(enter).await("The leader crashes")
	step(right, 5, "The followers elect a new leader.")
	t.press(enter).await(`Count\): 3`).capture(4, "The data survives.")
	r.pictures["demo.svg"] = t.svg(
		"The tour: a typed name moves between tasks, a count is fixed, and the data survives a crash")
}

// recordQuestion records a wrong choice in a review, and the run of its sample, as the animation question.svg.
func (r *recorder) recordQuestion() {
	const enter = "\r"
	t := r.find("Review: streams", 100, 28).await("question 1 of")
	defer t.close()
	t.press("b", enter).await("question 2 of")
	t.press("a").await("the right choice").capture(10, "Predict the result, and read why.")
	t.press("x").await(`─ nil ─`).capture(6, "Watch it happen.")
	r.pictures["question.svg"] = t.svg("A review explains a wrong choice, and runs the question's sample")
}

// quickStart is the exercise of the quick start.
const quickStart = "mend-the-counts"

// recordTodo takes a screenshot of the to-do app with an answer that lacks its second hop.
func (r *recorder) recordTodo() {
	e := exercises.All().Find("share-list")
	t := r.open(e.ID, 132, 27)
	defer t.close()
	for _, w := range e.Wrong() {
		if w.Name == "no-second-hop" {
			r.save(e.ID, w.Text)
		}
	}
	t.await("but read on").capture(0, "")
	r.pictures["todo.svg"] = t.svg("A verdict traces a record that was written on the wrong task")
}

// recordApp takes a screenshot of the App pane after Alice has shared a list.
func (r *recorder) recordApp() {
	const enter, up, down, right = "\r", "\x1b[A", "\x1b[B", "\x1b[C"
	e := exercises.All().Find("remove-list")
	t := r.open(e.ID, 100, 28)
	defer t.close()
	r.save(e.ID, e.Solution)
	t.await("✓ passed").press("A").await("sign up")
	t.press(right, enter, enter).await("▸ Bob").press(down, enter, "At work", enter).await("At work  bob")
	t.press(up, enter, "book a room", enter).await(`\] book a room`)
	t.press(right, enter, enter).await("▸ Alice").press(down, enter, "At home", enter).await("At home  alice")
	t.press(up, enter, "milk", enter, enter, "eggs", enter).await(`\] eggs`)
	t.press(up, up, enter, enter).await(`\[x\] milk`)
	t.press(up, enter, enter).await(`ack +\*userDepot`).capture(0, "")
	r.pictures["app.svg"] = t.svg("Alice shares a list with Bob, and the lanes show the record's route")
}

// recordCost takes a screenshot of the cost report for the answer of the quick start.
func (r *recorder) recordCost() {
	t := r.open(quickStart, 104, 30)
	defer t.close()
	r.save(quickStart, exercises.All().Find(quickStart).Solution)
	t.await("✓ passed").await("9 Cost").press("9").await("Load of tasks").capture(0, "")
	r.pictures["cost.svg"] = t.svg("The cost report of an answer")
}

// recordDesigns takes a screenshot of the comparison after a brief. The learner's answer is none of the named designs.
func (r *recorder) recordDesigns() {
	e := exercises.All().Find("fishing-contest")
	t := r.open(e.ID, 99, 29)
	defer t.close()
	for _, answer := range e.Right() {
		if answer.Name == "angler-first" {
			r.save(e.ID, answer.Text)
		}
	}
	t.await("compare designs").press("9").await("yours +stream and microbatch").capture(0, "")
	r.pictures["designs.svg"] = t.svg("The costs of your design for a fishing contest, beside those of three others")
}

// loadGenerator is the source of a program that keeps appending to StreamModule. It runs until it is killed.
const loadGenerator = `package main

import (
	"context"
	"fmt"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

func Main(ctx context.Context) error {
	c, err := OpenCluster(ctx, "")
	if err != nil {
		return err
	}
	for range 32 {
		go func() {
			for ctx.Err() == nil {
				c.Depot("StreamModule", "*depot").Append(ctx, M{"k1": fmt.Sprint(NewUUID()), "k2": "a"})
				time.Sleep(50 * time.Millisecond)
			}
		}()
	}
	<-ctx.Done()
	return nil
}
`

// recordCluster takes two screenshots of a replicated module under load. One shows the web UI, and the other shows the
// Cluster pane after a node is killed. The steps are those of the quick start.
func (r *recorder) recordCluster() {
	defer r.run(r.command(context.WithoutCancel(r.ctx), "cluster", "down"))
	r.run(r.command(r.ctx, "cluster", "up"))
	e := exercises.All().Find(quickStart)
	r.run(r.command(r.ctx, "deploy", "--action", "launch", "--source", r.save(e.ID, e.Solution),
		"--replication-factor", "3"))
	r.ok(os.WriteFile(filepath.Join(r.home, "load.go"), []byte(loadGenerator), 0o644))
	client := r.command(r.ctx, "run", "--timeout", "10m", "load.go")
	if !r.ok(client.Start()) {
		return
	}
	defer interrupt(client)
	t := r.open(e.ID, 110, 28)
	defer t.close()
	t.press("7").await(`[▂-█]{6} [1-9]\S*/s`)
	r.recordWebUI("http://" + r.httpAddress("node2") + "/modules/StreamModule")
	r.run(r.command(r.ctx, "cluster", "kill", "node1"))
	t.await("replacing node1").await("✗ node1").await("under-replicated").capture(0, "")
	r.pictures["failover.svg"] = t.svg("A failover after a node was killed")
}

// httpAddress returns the address of the web UI of a node of the local cluster.
func (r *recorder) httpAddress(name string) string {
	c, err := local.At(filepath.Join(r.home, "ramaworkshop"))
	if !r.ok(err) {
		return ""
	}
	nodes, err := c.Nodes()
	i := slices.IndexFunc(nodes, func(n *local.Node) bool { return n.Name == name })
	if i < 0 {
		r.cancel(fmt.Errorf("the local cluster has no node %s: %v", name, err))
		return ""
	}
	return nodes[i].HTTP
}

func (r *recorder) recordWebUI(url string) {
	ctx, cancel := context.WithTimeout(r.ctx, 2*time.Minute)
	defer cancel()
	ctx, cancel = chromedp.NewExecAllocator(ctx,
		append(chromedp.DefaultExecAllocatorOptions[:], chromedp.ExecPath(*browser), chromedp.WindowSize(1120, 1130))...)
	defer cancel()
	ctx, cancel = chromedp.NewContext(ctx)
	defer cancel()
	r.ok(chromedp.Do(ctx, chromedp.Navigate(url)))
	var err error
	// The page shows rates as "unknown" or with "≥" until it has two samples from every worker. It refreshes itself, so
	// just wait for those marks to disappear.
	text := "unknown"
	for r.ok(err) && (strings.Contains(text, "unknown") || strings.Contains(text, "≥")) {
		time.Sleep(time.Second)
		if text, err = chromedp.Run(ctx, chromedp.Evaluate[string]("document.body.innerText")); err != nil {
			err = fmt.Errorf("waiting for the figures of %s: %w", url, err)
		}
	}
	if !strings.Contains(text, "$$counts") || strings.Contains(text, filepath.Base(r.home)) {
		r.cancel(fmt.Errorf("%s must show the module, and no temporary path:\n%s", url, text))
	}
	r.pictures["webui.png"], err = chromedp.Run(ctx, chromedp.CaptureScreenshot())
	r.ok(err)
}
