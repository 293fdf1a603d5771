// Appends positions to a file for each partition, from a goroutine, and syncs it. Each batch starts
// on a new line, so that it is not joined to a torn one. With `careless: true` nothing is synced.
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"time"
)

type object = map[string]any

type call struct {
	Call, Partition int64
	Do              string
	Record          struct{ Position int64 }
	Args            struct{ Careless bool }
}

const mostPending = 5000

var later = object{"do": "schedule", "timer": 1, "delayNs": time.Second}
var only = object{"do": "filter", "recordTypes": nil, "valueTypes": []string{"PROCESS_INSTANCE"}}

func store(setup call, pending []int64) error {
	path := fmt.Sprintf("%s/%d.txt", os.Getenv("WAGGLE_RUN_FOLDER"), setup.Partition)
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return err
	}
	defer file.Close()
	text := "\n"
	for _, position := range pending {
		text += fmt.Sprintf("{\"partition\":%d,\"position\":%d}\n", setup.Partition, position)
	}
	if _, err := file.WriteString(text); err != nil || setup.Args.Careless {
		return err
	}
	return file.Sync()
}

func main() {
	var setup call
	var pending []int64
	calls, answers := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for next := (call{}); calls.Decode(&next) == nil; next = (call{}) {
		actions, result := []object{}, "ok"
		switch {
		case next.Do == "configure":
			setup = next
			actions = append(actions, only)
		case next.Do == "export" && len(pending) >= mostPending:
			result = "retry" // until the timer has stored them
		case next.Do == "export":
			if pending = append(pending, next.Record.Position); len(pending) == 1 {
				actions = append(actions, later)
			}
		case next.Do == "timer" && len(pending) > 0:
			done := make(chan error)
			go func() { done <- store(setup, pending) }()
			if <-done != nil {
				actions = append(actions, later)
				break
			}
			actions = append(actions, object{"do": "ack", "position": pending[len(pending)-1]})
			pending = nil
		}
		if answers.Encode(object{"call": next.Call, "result": result, "actions": actions}) != nil {
			return
		}
	}
}
