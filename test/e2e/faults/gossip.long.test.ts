import { testGossip } from "./support/gossip.ts";

testGossip({ innerFollowers: 10 });
