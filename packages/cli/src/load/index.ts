/** The parts of `touchmark load` that the benchmarks share. */
export { escapeHtml, formatNumber, htmlPage, htmlTable, linePlot } from "./plot.ts";
