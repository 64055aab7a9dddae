export { labelsToPdf } from "./pdf.ts";
