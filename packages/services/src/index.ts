export { loadRoutes } from "./api/routes/table.ts";
