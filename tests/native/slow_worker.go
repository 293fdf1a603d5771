// A program whose goroutine needs DELAY of real time before records may be acknowledged.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
	"sync/atomic"
	"time"
)

func main() {
	delay, _ := time.ParseDuration(os.Getenv("DELAY"))
	var isReady atomic.Bool
	var last int64
	go func() {
		time.Sleep(delay)
		isReady.Store(true)
	}()
	for in := json.NewDecoder(bufio.NewReader(os.Stdin)); in.More(); {
		var call struct {
			Call   int64
			Record struct{ Position int64 }
		}
		_ = in.Decode(&call)
		action := ""
		if call.Record.Position > 0 {
			last = call.Record.Position
		} else if last > 0 && isReady.Load() {
			action, last = fmt.Sprintf(`{"do":"ack","position":%d}`, last), 0
		}
		fmt.Printf(`{"call":%d,"result":"ok","features":["idle"],"actions":[%s]}`+"\n", call.Call, action)
	}
}
