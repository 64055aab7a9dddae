// Package validator runs an application on CometBFT validators, for `pnpm bench peer`.
// Each validator is a process with the application inside it. Timers are tuned for loopback.
package validator

import (
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"
	cfg "github.com/cometbft/cometbft/config"
	"github.com/cometbft/cometbft/libs/log"
	"github.com/cometbft/cometbft/node"
	"github.com/cometbft/cometbft/p2p"
	"github.com/cometbft/cometbft/privval"
	"github.com/cometbft/cometbft/proxy"
	"github.com/cometbft/cometbft/types"
)

const (
	ChainID = "peer"

	portsPerNode = 10
	p2pOffset    = 1
	rpcOffset    = 2
	waitOffset   = 3
)

// App is an application that executes transfers.
type App interface {
	abci.Application
	// BatchOf returns the batch number that the client wrote into a valid transfer.
	BatchOf(tx []byte) int
	BalanceOf(publicKey []byte) int64
}

// Chain has the parts in which the two applications differ.
type Chain struct {
	// Open may also change the settings of the node, which starts afterwards.
	Open      func(*cfg.Config) App
	NewClient func(abci.Application) proxy.ClientCreator
	// AddressOf returns the name of an account in a transfer.
	AddressOf func(publicKey []byte) string
}

func Check(err error) {
	if err != nil {
		panic(err)
	}
}

func Must[T any](value T, err error) T {
	Check(err)
	return value
}

// AccountsIn decodes the genesis state, which is a list of Ed25519 public keys.
func AccountsIn(state []byte) (publicKeys [][]byte) {
	Check(json.Unmarshal(state, &publicKeys))
	return publicKeys
}

func address(port, k, offset int) string {
	return fmt.Sprintf("127.0.0.1:%d", port+portsPerNode*k+offset)
}

func config(home string, port, k int) *cfg.Config {
	c := cfg.DefaultConfig().SetRoot(filepath.Join(home, strconv.Itoa(k)))
	c.P2P.ListenAddress = "tcp://" + address(port, k, p2pOffset)
	c.RPC.ListenAddress = "tcp://" + address(port, k, rpcOffset)
	c.RPC.MaxRequestBatchSize = 1000
	// Each broadcast_tx_commit in progress is a subscription.
	c.RPC.MaxSubscriptionClients, c.RPC.TimeoutBroadcastTxCommit = c.RPC.MaxOpenConnections, time.Minute
	c.P2P.AllowDuplicateIP, c.P2P.AddrBookStrict, c.P2P.PexReactor = true, false, false
	c.P2P.FlushThrottleTimeout = 2 * time.Millisecond
	c.P2P.SendRate, c.P2P.RecvRate, c.P2P.MaxPacketMsgPayloadSize = 1<<30, 1<<30, 65536
	c.Consensus.TimeoutCommit, c.Consensus.SkipTimeoutCommit = 0, true
	c.Consensus.PeerGossipSleepDuration = 3 * time.Millisecond
	c.Consensus.CreateEmptyBlocks = false
	c.Mempool.Recheck, c.Mempool.Size, c.Mempool.CacheSize = false, 20000, 200000
	return c
}

func (chain Chain) runNode(home string, port, dialOffset, k int) {
	c := config(home, port, k)
	var peers []string
	for earlier := range k {
		id := Must(p2p.LoadNodeKey(config(home, port, earlier).NodeKeyFile())).ID()
		peers = append(peers, p2p.IDAddressString(id, address(port, earlier, dialOffset)))
	}
	c.P2P.PersistentPeers = strings.Join(peers, ",")
	o := newObserver(chain.Open(c))
	n := Must(node.NewNode(c, privval.LoadFilePV(c.PrivValidatorKeyFile(), c.PrivValidatorStateFile()), Must(p2p.LoadNodeKey(c.NodeKeyFile())),
		chain.NewClient(o), node.DefaultGenesisDocProviderFunc(c), cfg.DefaultDBProvider,
		node.DefaultMetricsProvider(c.Instrumentation), log.NewNopLogger()))
	Check(n.Start())
	go http.Serve(Must(net.Listen("tcp", address(port, k, waitOffset))), o.handler(n))
	fmt.Println("listening")
	io.Copy(io.Discard, os.Stdin) // The pipe closes when the benchmark exits.
}

// initNetwork reads the genesis state from standard input, and prints the address of each account.
func (chain Chain) initNetwork(home string, port, validators int) {
	state := Must(io.ReadAll(os.Stdin))
	genesis := types.GenesisDoc{ChainID: ChainID, GenesisTime: time.Now(), ConsensusParams: types.DefaultConsensusParams(), AppState: state}
	for k := range validators {
		c := config(home, port, k)
		cfg.EnsureRoot(c.RootDir)
		key := privval.GenFilePV(c.PrivValidatorKeyFile(), c.PrivValidatorStateFile())
		key.Save()
		genesis.Validators = append(genesis.Validators, types.GenesisValidator{PubKey: key.Key.PubKey, Power: 1})
		Must(p2p.LoadOrGenNodeKey(c.NodeKeyFile()))
	}
	for k := range validators {
		Check(genesis.SaveAs(config(home, port, k).GenesisFile()))
	}
	for _, key := range AccountsIn(state) {
		fmt.Println(chain.AddressOf(key))
	}
}

func (chain Chain) Main() {
	if len(os.Args) < 2 || (os.Args[1] != "init" && os.Args[1] != "node") {
		fmt.Fprintln(os.Stderr, "Expected the command init or node. To run the benchmark, use pnpm bench peer.")
		os.Exit(2)
	}
	flags := flag.NewFlagSet("peer", flag.ExitOnError)
	home := flags.String("home", "", "the directory of the network")
	port := flags.Int("port", 24700, "the first port of the network")
	dialOffset := flags.Int("dial-offset", p2pOffset, "the port offset at which peers or their proxies listen")
	validators := flags.Int("validators", 4, "the number of validators to create")
	index := flags.Int("index", 0, "the validator to run")
	flags.Parse(os.Args[2:])
	if os.Args[1] == "init" {
		chain.initNetwork(*home, *port, *validators)
	} else {
		chain.runNode(*home, *port, *dialOffset, *index)
	}
}
