/** For the tests of `node`, which cannot depend on `services`. */
export { nodeLedger } from "@touchmark/services/ledger/node-ledger";
