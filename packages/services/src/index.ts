export const PACKAGE = "@touchmark/services";
export { ROUTES } from "./api/routes/table.ts";
