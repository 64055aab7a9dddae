// A Cosmos SDK chain with the auth and bank modules, the standard ante handler and a fixed validator set.
// docs/guide/benchmarks.md lists the settings that differ from the SDK's defaults.
package main

import (
	"crypto/sha256"
	"os"
	"runtime/debug"
	"strconv"
	"sync"

	"cosmossdk.io/log/v2"
	abci "github.com/cometbft/cometbft/abci/types"
	cfg "github.com/cometbft/cometbft/config"
	"github.com/cometbft/cometbft/proxy"
	dbm "github.com/cosmos/cosmos-db"
	"github.com/cosmos/cosmos-sdk/baseapp"
	"github.com/cosmos/cosmos-sdk/codec"
	"github.com/cosmos/cosmos-sdk/codec/address"
	codectypes "github.com/cosmos/cosmos-sdk/codec/types"
	"github.com/cosmos/cosmos-sdk/crypto/keys/ed25519"
	"github.com/cosmos/cosmos-sdk/runtime"
	"github.com/cosmos/cosmos-sdk/server"
	"github.com/cosmos/cosmos-sdk/std"
	"github.com/cosmos/cosmos-sdk/store/v2"
	storetypes "github.com/cosmos/cosmos-sdk/store/v2/types"
	sdk "github.com/cosmos/cosmos-sdk/types"
	"github.com/cosmos/cosmos-sdk/types/mempool"
	txtypes "github.com/cosmos/cosmos-sdk/types/tx"
	"github.com/cosmos/cosmos-sdk/x/auth/ante"
	authkeeper "github.com/cosmos/cosmos-sdk/x/auth/keeper"
	authtx "github.com/cosmos/cosmos-sdk/x/auth/tx"
	authtypes "github.com/cosmos/cosmos-sdk/x/auth/types"
	bankkeeper "github.com/cosmos/cosmos-sdk/x/bank/keeper"
	banktypes "github.com/cosmos/cosmos-sdk/x/bank/types"
	consensuskeeper "github.com/cosmos/cosmos-sdk/x/consensus/keeper"
	"github.com/cosmos/cosmos-sdk/x/tx/signing"
	"github.com/cosmos/gogoproto/proto"

	"peer/validator"
)

const (
	denom          = "eur"
	openingBalance = 1_000_000

	database    = dbm.PebbleDBBackend // As fast as the default LevelDB, with less memory.
	cachedNodes = 100_000
	gcPercent   = 200 // Trades memory for speed. Higher values gain nothing.
)

type app struct {
	abci.Application
	base *baseapp.BaseApp
	bank bankkeeper.Keeper
}

// BatchOf reads the memo.
func (a *app) BatchOf(tx []byte) int {
	var raw txtypes.TxRaw
	var body txtypes.TxBody
	validator.Check(raw.Unmarshal(tx))
	validator.Check(body.Unmarshal(raw.BodyBytes))
	return validator.Must(strconv.Atoi(body.Memo))
}

func (a *app) BalanceOf(publicKey []byte) int64 {
	latest := validator.Must(a.base.CreateQueryContextWithCheckHeader(0, false, false))
	return a.bank.GetBalance(latest, accountOf(publicKey), denom).Amount.Int64()
}

func accountOf(publicKey []byte) sdk.AccAddress {
	return sdk.AccAddress((&ed25519.PubKey{Key: publicKey}).Address())
}

// verifyOnce skips the SDK's second verification of a signature, in the block. The other systems also verify once.
func verifyOnce(next sdk.AnteHandler) sdk.AnteHandler {
	var verified sync.Map
	return func(ctx sdk.Context, tx sdk.Tx, simulate bool) (sdk.Context, error) {
		id, mode := sha256.Sum256(ctx.TxBytes()), ctx.ExecMode()
		if mode == sdk.ExecModeFinalize {
			if _, known := verified.LoadAndDelete(id); known {
				ctx = ctx.WithIsSigverifyTx(false)
			}
		}
		result, err := next(ctx, tx, simulate)
		if err == nil && mode == sdk.ExecModeCheck {
			verified.Store(id, true)
		}
		return result, err
	}
}

// fundAccounts numbers the accounts from 1. The client signs these numbers.
func fundAccounts(auth authkeeper.AccountKeeper, bank bankkeeper.Keeper) sdk.InitChainer {
	return func(ctx sdk.Context, r *abci.RequestInitChain) (*abci.ResponseInitChain, error) {
		var accounts authtypes.GenesisAccounts
		money := banktypes.DefaultGenesisState()
		coins := sdk.NewCoins(sdk.NewInt64Coin(denom, openingBalance))
		for i, key := range validator.AccountsIn(r.AppStateBytes) {
			owner := accountOf(key)
			accounts = append(accounts, authtypes.NewBaseAccount(owner, &ed25519.PubKey{Key: key}, uint64(i+1), 0))
			money.Balances = append(money.Balances, banktypes.Balance{Address: owner.String(), Coins: coins})
		}
		auth.InitGenesis(ctx, *authtypes.NewGenesisState(authtypes.DefaultParams(), accounts))
		bank.InitGenesis(ctx, money)
		return &abci.ResponseInitChain{Validators: r.Validators}, nil
	}
}

func open(c *cfg.Config) validator.App {
	// Without a scope, the SDK reads the host name and its own path from the kernel for each address that it parses.
	validator.Check(os.Setenv(sdk.EnvConfigScope, validator.ChainID))
	debug.SetGCPercent(gcPercent)
	c.DBBackend = string(database)
	// The transaction index already stores each result.
	c.Storage.DiscardABCIResponses = true

	addresses := address.NewBech32Codec(sdk.Bech32PrefixAccAddr)
	registry := validator.Must(codectypes.NewInterfaceRegistryWithOptions(codectypes.InterfaceRegistryOptions{
		ProtoFiles:     proto.HybridResolver,
		SigningOptions: signing.Options{AddressCodec: addresses, ValidatorAddressCodec: address.NewBech32Codec(sdk.Bech32PrefixValAddr)},
	}))
	std.RegisterInterfaces(registry)
	authtypes.RegisterInterfaces(registry)
	banktypes.RegisterInterfaces(registry)
	cdc := codec.NewProtoCodec(registry)
	txConfig := authtx.NewTxConfig(cdc, authtx.DefaultSignModes)

	db := validator.Must(dbm.NewDB("application", database, c.DBDir()))
	base := baseapp.NewBaseApp(validator.ChainID, log.NewNopLogger(), db, txConfig.TxDecoder(),
		baseapp.SetChainID(validator.ChainID),
		baseapp.SetMempool(mempool.NoOpMempool{}),
		baseapp.SetInterBlockCache(store.NewCommitKVStoreCacheManager()),
		baseapp.SetIAVLCacheSize(cachedNodes),
		baseapp.SetIAVLDisableFastNode(false),
		// By default, every attribute of every event is indexed.
		baseapp.SetIndexEvents([]string{"transfer.sender", "transfer.recipient"}),
		baseapp.SetOptimisticExecution(),
	)
	base.SetInterfaceRegistry(registry)
	base.SetTxEncoder(txConfig.TxEncoder())
	// The default handler decodes every transaction to add up its gas, but blocks have no gas limit here.
	base.SetPrepareProposal(baseapp.NoOpPrepareProposal())

	keys := storetypes.NewKVStoreKeys("acc", "bank", "consensus")
	base.MountKVStores(keys)
	authority := authtypes.NewModuleAddress("gov").String()
	base.SetParamStore(consensuskeeper.NewKeeper(cdc, runtime.NewKVStoreService(keys["consensus"]), authority, runtime.EventService{}).ParamsStore)
	auth := authkeeper.NewAccountKeeper(cdc, runtime.NewKVStoreService(keys["acc"]), authtypes.ProtoBaseAccount,
		map[string][]string{authtypes.FeeCollectorName: nil}, addresses, sdk.Bech32PrefixAccAddr, authority, authkeeper.WithUnorderedTransactions(true))
	bank := bankkeeper.NewBaseKeeper(cdc, runtime.NewKVStoreService(keys["bank"]), auth, nil, authority, log.NewNopLogger())
	banktypes.RegisterMsgServer(base.MsgServiceRouter(), bankkeeper.NewMsgServerImpl(bank))

	options := ante.HandlerOptions{AccountKeeper: auth, BankKeeper: bank, SignModeHandler: txConfig.SignModeHandler()}
	base.SetAnteHandler(verifyOnce(validator.Must(ante.NewAnteHandler(options))))
	base.SetPreBlocker(func(ctx sdk.Context, _ *abci.RequestFinalizeBlock) (*sdk.ResponsePreBlock, error) {
		return &sdk.ResponsePreBlock{}, auth.RemoveExpiredUnorderedNonces(ctx)
	})
	base.SetInitChainer(fundAccounts(auth, bank))
	validator.Check(base.LoadLatestVersion())
	return &app{Application: server.NewCometABCIWrapper(base), base: base, bank: bank}
}

func main() {
	validator.Chain{
		Open: open,
		// The SDK's own start command uses this client, which has one lock for all connections.
		NewClient: proxy.NewLocalClientCreator,
		AddressOf: func(publicKey []byte) string { return accountOf(publicKey).String() },
	}.Main()
}
