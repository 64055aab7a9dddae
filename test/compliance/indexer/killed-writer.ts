/** Indexes a story block by block, and kills its own process in the middle of one block's transaction. */
import {
  type IndexSettings,
  IndexWriter,
  openDatabase,
  type Sql,
} from "../../../packages/services/test/indexer/indexed-node.ts";
import { PlayedStory } from "./stories.ts";

const [json = "", story = "", fatalHeight] = process.argv.slice(2);
const settings = JSON.parse(json) as IndexSettings;
const chain = new PlayedStory(story).chain();
const { writer: connection } = await openDatabase(settings);
let height = 0;
const sql: Sql = {
  dialect: connection.dialect,
  query(statement, parameters) {
    // The block's events, counts and records are written, and only the cursor is not.
    if (height === Number(fatalHeight) && statement.startsWith("UPDATE index_state"))
      process.kill(process.pid, "SIGKILL");
    return connection.query(statement, parameters);
  },
};
const writer = await IndexWriter.open(sql, chain, settings.chainId);
for (; height <= chain.height; height++) while (!writer.hasReached(height)) await writer.step(height);
