import { openLibp2p } from "./libp2p-nodes.ts";
import { transportSuite } from "./transport-suite.ts";

transportSuite(openLibp2p);
