import { testGossip } from "./support/gossip.ts";

testGossip({ innerFollowers: 2 });
