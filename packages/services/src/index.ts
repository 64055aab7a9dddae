export { ROUTES } from "./api/routes/table.ts";
