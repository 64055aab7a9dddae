export { ConfiguredPeers } from "../../src/membership/configured-peers.ts";
