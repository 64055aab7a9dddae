import { LIFE_CYCLE_PAGES, testPages } from "./guides/suite.ts";

testPages(LIFE_CYCLE_PAGES, 1);
