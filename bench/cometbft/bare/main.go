// Bare CometBFT: the least work that an application can do for a signed transfer.
//
// It verifies each Ed25519 signature once, and keeps the balances in an IAVL tree on LevelDB.
// It checks no account, balance, permission or replay, so its rate is an upper limit for real applications.
package main

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"sync"

	abci "github.com/cometbft/cometbft/abci/types"
	cfg "github.com/cometbft/cometbft/config"
	"github.com/cometbft/cometbft/crypto/ed25519"
	"github.com/cometbft/cometbft/proxy"
	cosmosdb "github.com/cosmos/cosmos-db"
	"github.com/cosmos/iavl"
	idb "github.com/cosmos/iavl/db"

	"peer/validator"
)

const (
	txBytes        = 200 // sender key, payee key, batch number, random padding, signature
	signedPart     = txBytes - 64
	openingBalance = 1 << 40
	cachedNodes    = 100_000
)

type app struct {
	abci.BaseApplication
	lock     sync.Mutex
	verified map[[32]byte]bool
	tree     *iavl.MutableTree
}

func (a *app) valid(tx []byte, forget bool) bool {
	if len(tx) != txBytes {
		return false
	}
	id := sha256.Sum256(tx)
	a.lock.Lock()
	known := a.verified[id]
	if forget {
		delete(a.verified, id)
	}
	a.lock.Unlock()
	if known {
		return true
	}
	if !ed25519.PubKey(tx[:32]).VerifySignature(tx[:signedPart], tx[signedPart:]) {
		return false
	}
	if !forget {
		a.lock.Lock()
		a.verified[id] = true
		a.lock.Unlock()
	}
	return true
}

func (a *app) BatchOf(tx []byte) int {
	return int(binary.BigEndian.Uint32(tx[64:]))
}

func (a *app) BalanceOf(key []byte) int64 {
	if stored := validator.Must(a.tree.Get(key)); stored != nil {
		return int64(binary.BigEndian.Uint64(stored))
	}
	return openingBalance
}

func (a *app) add(key []byte, amount int64) {
	validator.Must(a.tree.Set(bytes.Clone(key), binary.BigEndian.AppendUint64(nil, uint64(a.BalanceOf(key)+amount))))
}

func (a *app) CheckTx(_ context.Context, r *abci.RequestCheckTx) (*abci.ResponseCheckTx, error) {
	if !a.valid(r.Tx, false) {
		return &abci.ResponseCheckTx{Code: 1}, nil
	}
	return &abci.ResponseCheckTx{}, nil
}

func (a *app) FinalizeBlock(_ context.Context, r *abci.RequestFinalizeBlock) (*abci.ResponseFinalizeBlock, error) {
	results := make([]*abci.ExecTxResult, len(r.Txs))
	for i, tx := range r.Txs {
		results[i] = &abci.ExecTxResult{}
		if !a.valid(tx, true) {
			results[i].Code = 1
			continue
		}
		a.add(tx[:32], -1)
		a.add(tx[32:64], 1)
	}
	return &abci.ResponseFinalizeBlock{TxResults: results, AppHash: a.tree.WorkingHash()}, nil
}

func (a *app) Commit(context.Context, *abci.RequestCommit) (*abci.ResponseCommit, error) {
	_, _, err := a.tree.SaveVersion()
	return &abci.ResponseCommit{}, err
}

func open(c *cfg.Config) validator.App {
	db := idb.NewWrapper(validator.Must(cosmosdb.NewGoLevelDB("app", c.DBDir(), nil)))
	return &app{verified: map[[32]byte]bool{}, tree: iavl.NewMutableTree(db, cachedNodes, false, iavl.NewNopLogger())}
}

func main() {
	validator.Chain{Open: open, NewClient: proxy.NewConnSyncLocalClientCreator, AddressOf: hex.EncodeToString}.Main()
}
