// A small, complete exporter in Go: copy it and change store. docs/reference/programs.md has the rules.
//
// It stores each event as a JSON document in Waggle's sink, a batch at a time, and acknowledges a
// batch once that is durable.
package main

import (
	"encoding/json"
	"errors"
	"io"
	"log"
	"os"
	"runtime"
	"time"
)

type object = map[string]any

const mostQueued = 1 << 16 // bytes of documents that share a line, which has at most 16 MiB

var flushTimer = object{"do": "schedule", "timer": 1, "delayNs": time.Second}

type record struct {
	Position int64
	text     string
}

// There is one exporter for each partition. An error fails the call; the record is then redelivered.
type exporter struct {
	Batch   int
	pending []record
}

func (e *exporter) configure(c *call) error {
	if json.Unmarshal(c.Args, e) != nil || e.Batch < 1 || e.Batch > 1000 {
		return errors.New("batch: expected a number from 1 to 1000")
	}
	c.act(object{"do": "filter", "recordTypes": []string{"EVENT"}, "valueTypes": nil})
	return nil
}

func (e *exporter) export(c *call) error {
	next := record{text: string(c.Record)}
	if err := json.Unmarshal(c.Record, &next); err != nil {
		return err
	}
	if len(e.pending) == 0 {
		c.act(flushTimer) // so that an incomplete batch is flushed too
	}
	if len(e.pending) == 0 || next.Position > e.lastPosition() { // ignore redeliveries
		e.pending = append(e.pending, next)
	}
	if len(e.pending) < e.Batch {
		return nil
	}
	return e.flush(c)
}

// A failed timer would restart all exporters of the partition, so this one tries again later.
func (e *exporter) timer(c *call) {
	if err := e.flush(c); err != nil {
		c.act(object{"do": "log", "level": "warning", "text": err.Error()})
		c.act(flushTimer)
	}
}

func (e *exporter) lastPosition() int64 { return e.pending[len(e.pending)-1].Position }

func (e *exporter) flush(c *call) error {
	if len(e.pending) == 0 {
		return nil
	}
	if err := e.store(c); err != nil {
		return err
	}
	c.act(object{"do": "ack", "position": e.lastPosition()})
	e.pending = nil
	return nil
}

// store returns nil when the pending records are durable.
func (e *exporter) store(c *call) error {
	queued := 0
	for _, each := range e.pending {
		c.act(object{"do": "put", "position": each.Position, "document": each.text})
		if queued += len(each.text); queued > mostQueued {
			queued = 0
			if err := c.carryOut(); err != nil {
				return err
			}
		}
	}
	c.act(object{"do": "flush"})
	return c.carryOut()
}

// One call from Waggle, and the actions that the exporter requests during it.
type call struct {
	Call, Instance int64
	Do             string
	Args, Record   json.RawMessage
	Results        []any
	actions        []object
}

var calls, answers = json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)

func nextCall() *call {
	c := &call{actions: []object{}}
	if err := calls.Decode(c); errors.Is(err, io.EOF) {
		os.Exit(0)
	} else if err != nil {
		log.Fatal(err)
	}
	return c
}

func (c *call) act(action object) { c.actions = append(c.actions, action) }

func (c *call) answer(keys object) {
	keys["call"], keys["actions"] = c.Call, c.actions
	if err := answers.Encode(keys); err != nil {
		log.Fatal(err)
	}
	c.actions = c.actions[:0]
}

// carryOut asks Waggle to run the queued actions, and fails unless all succeed.
func (c *call) carryOut() error {
	c.answer(object{})
	for _, result := range nextCall().Results {
		if result != "ok" {
			return errors.New("the sink is unavailable")
		}
	}
	return nil
}

func main() {
	os.Stdout = os.Stderr // fmt.Print must not corrupt the protocol
	answers.SetEscapeHTML(false)
	exporters := map[int64]*exporter{}
	for {
		c, outcome := nextCall(), object{"result": "ok"}
		var err error
		switch c.Do {
		case "configure":
			exporters[c.Instance] = &exporter{Batch: 1}
			// Keep "clock" only while the exporter takes the time from the calls, not from time.Now.
			outcome["features"] = []string{"instances", "purge", "clock", "heap"}
			err = exporters[c.Instance].configure(c)
		case "open": // on the leader, before the first record: connect to your sink here
		case "export":
			err = exporters[c.Instance].export(c)
		case "timer":
			exporters[c.Instance].timer(c)
		case "close":
			err = exporters[c.Instance].flush(c)
		case "purge": // since Zeebe 8.8, without open: delete the records of all partitions
			c.act(object{"do": "clear"})
		case "heap": // lets Waggle find memory that grows with every record
			var memory runtime.MemStats
			runtime.GC()
			runtime.ReadMemStats(&memory)
			outcome["heapBytes"] = memory.HeapAlloc
		case "destroy":
			delete(exporters, c.Instance)
		}
		if err != nil {
			outcome["result"], outcome["reason"] = "retry", err.Error()
		}
		c.answer(outcome)
	}
}
