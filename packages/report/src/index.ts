/** Statistics, plots and CSV files, for the simulator, the load generator and the benchmarks. */
export { csvLines } from "./csv.ts";
export { escapeHtml, formatNumber, htmlPage, htmlTable } from "./html.ts";
export { linePlot, type Plot, plotGrid, type Series } from "./plot.ts";
export {
  type Estimate,
  estimateMean,
  estimateProportion,
  estimateQuantile,
  mean,
  median,
  quantile,
  studentT,
} from "./statistics.ts";
