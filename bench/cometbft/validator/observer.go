package validator

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/consensus"
	cmtjson "github.com/cometbft/cometbft/libs/json"
	"github.com/cometbft/cometbft/node"
	"github.com/cometbft/cometbft/p2p"
	"github.com/cometbft/cometbft/types"
)

const (
	// A client asks for a proof as soon as its block is committed, so only recent results are needed.
	resultBlocks = 100
	readyPoll    = 50 * time.Millisecond
)

// observer responds to the client as soon as a condition holds. With the standard RPC, the client would have
// to poll or to subscribe to events, which would add latency and take CPU time from the validators.
type observer struct {
	App
	state    sync.Mutex // Prevents reads of balances while a block changes them.
	executed []int      // The batch number of each transfer in the current block.

	progress  *sync.Cond // Guards the fields below.
	decided   int64
	committed int64
	failed    int32       // Rounds that decided no block.
	batches   map[int]int // Committed transfers by batch number.
	results   map[int64]types.ABCIResults
}

func newObserver(app App) *observer {
	return &observer{App: app, progress: sync.NewCond(&sync.Mutex{}), batches: map[int]int{}, results: map[int64]types.ABCIResults{}}
}

func (o *observer) update(change func()) {
	o.progress.L.Lock()
	defer o.progress.L.Unlock()
	change()
	o.progress.Broadcast()
}

// waitUntil returns the committed height.
func (o *observer) waitUntil(condition func() bool) int64 {
	o.progress.L.Lock()
	defer o.progress.L.Unlock()
	for !condition() {
		o.progress.Wait()
	}
	return o.committed
}

func (o *observer) FinalizeBlock(ctx context.Context, r *abci.RequestFinalizeBlock) (*abci.ResponseFinalizeBlock, error) {
	// CometBFT stores a block with its signatures before it executes the block.
	o.update(func() {
		o.decided = r.Height
		o.failed += r.DecidedLastCommit.Round
	})
	o.state.Lock()
	defer o.state.Unlock()
	response, err := o.App.FinalizeBlock(ctx, r)
	if err != nil {
		log.Fatalf("Block %d failed: %v", r.Height, err)
	}
	for i, result := range response.TxResults {
		if !result.IsOK() {
			log.Fatalf("A transfer failed in block %d with code %d: %s", r.Height, result.Code, result.Log)
		}
		o.executed = append(o.executed, o.BatchOf(r.Txs[i]))
	}
	o.update(func() {
		o.results[r.Height] = types.NewResults(response.TxResults)
		delete(o.results, r.Height-resultBlocks)
	})
	return response, nil
}

func (o *observer) Commit(ctx context.Context, r *abci.RequestCommit) (*abci.ResponseCommit, error) {
	o.state.Lock()
	defer o.state.Unlock()
	response, err := o.App.Commit(ctx, r)
	if err != nil {
		log.Fatalf("A commit failed: %v", err)
	}
	o.update(func() {
		o.committed = o.decided
		for _, batch := range o.executed {
			o.batches[batch]++
		}
	})
	o.executed = o.executed[:0]
	return response, nil
}

func (o *observer) handler(n *node.Node) http.Handler {
	rpc := Must(n.ConfigureRPC())
	number := func(r *http.Request, name string) int { return Must(strconv.Atoi(r.FormValue(name))) }
	mux := http.NewServeMux()
	mux.HandleFunc("/ready", func(http.ResponseWriter, *http.Request) {
		for n.Switch().Peers().Size() < len(n.GenesisDoc().Validators)-1 || n.ConsensusReactor().WaitSync() || rpc.MempoolReactor.WaitSync() {
			time.Sleep(readyPoll)
		}
		o.waitUntil(func() bool { return o.committed > 0 })
	})
	mux.HandleFunc("/committed", func(w http.ResponseWriter, r *http.Request) {
		batch, count := number(r, "batch"), number(r, "count")
		fmt.Fprint(w, o.waitUntil(func() bool { return o.batches[batch] >= count }))
	})
	mux.HandleFunc("/height", func(_ http.ResponseWriter, r *http.Request) {
		height := int64(number(r, "min"))
		o.waitUntil(func() bool { return o.committed >= height })
	})
	// The hash of a block's results is in the header of the next block.
	mux.HandleFunc("/proof", func(w http.ResponseWriter, r *http.Request) {
		height := int64(number(r, "height"))
		next := height + 1
		var results types.ABCIResults
		o.waitUntil(func() bool {
			results = o.results[height]
			return o.decided >= next
		})
		if len(results) == 0 {
			http.Error(w, fmt.Sprintf("The results of block %d are not available.", height), http.StatusNotFound)
			return
		}
		fmt.Fprintf(w, "[%s,%s]", Must(cmtjson.Marshal(results)), Must(cmtjson.Marshal(Must(rpc.Commit(nil, &next)))))
	})
	mux.HandleFunc("/proposer", func(w http.ResponseWriter, _ *http.Request) {
		proposer := rpc.ConsensusState.(*consensus.State).GetRoundState().Validators.GetProposer()
		fmt.Fprint(w, slices.IndexFunc(n.GenesisDoc().Validators, func(it types.GenesisValidator) bool {
			return it.PubKey.Equals(proposer.PubKey)
		}))
	})
	mux.HandleFunc("/failed-rounds", func(w http.ResponseWriter, _ *http.Request) {
		o.progress.L.Lock()
		defer o.progress.L.Unlock()
		fmt.Fprint(w, o.failed)
	})
	mux.HandleFunc("/timeouts", func(w http.ResponseWriter, _ *http.Request) {
		c, link := n.Config().Consensus, p2p.MConnConfig(n.Config().P2P)
		fmt.Fprintf(w, "timeout_propose %v, timeout_prevote %v, timeout_precommit %v, timeout_commit %v. ",
			c.TimeoutPropose, c.TimeoutPrevote, c.TimeoutPrecommit, c.TimeoutCommit)
		fmt.Fprintf(w, "It pings a peer every %v, and waits %v for the reply.", link.PingInterval, link.PongTimeout)
	})
	mux.HandleFunc("/balances", func(w http.ResponseWriter, _ *http.Request) {
		o.state.Lock()
		defer o.state.Unlock()
		var balances []int64
		for _, key := range AccountsIn(n.GenesisDoc().AppState) {
			balances = append(balances, o.BalanceOf(key))
		}
		Check(json.NewEncoder(w).Encode(balances))
	})
	return mux
}
