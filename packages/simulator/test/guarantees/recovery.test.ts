import { recoveryTests } from "./recovery.ts";

// View timeouts reach their cap after 61 s.
recoveryTests(4);
