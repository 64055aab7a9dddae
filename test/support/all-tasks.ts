/** For the tests of `tasks`, which cannot import the importer above it, but must cover its tasks too. */
export { loadAllTasks } from "@touchmark/importer/internal/catalog";
