/** Finds the catalogue's words that a typed word may mean. Only listed designs add words, so all are public. */
import { type Condition, queryNamed, type Sql, textIn } from "../../indexer/database.ts";
import { LAST_CHARACTER, matches, typoPattern } from "../../indexer/matching.ts";

/** The words of one search share these limits. */
const SPELLINGS_MAX = 32;
const WORDS_EXAMINED_MAX = 64_000;

/** For each word: the shortest words that begin with it, or else those with a typo after the first letter. */
export async function spellingsOf(
  sql: Sql,
  words: readonly string[],
): Promise<readonly (readonly string[])[]> {
  const share = (limit: number) => Math.ceil(limit / words.length);
  const find = async (prefix: string, pattern?: string) => {
    const test: Condition = pattern === undefined ? ["1 = 1"] : matches(sql.dialect, "word", `^${pattern}`);
    const rows = await queryNamed(
      sql,
      `SELECT word
       FROM (SELECT word FROM design_words WHERE word >= :prefix AND word < :end ORDER BY word LIMIT :examined) w
       WHERE :test ORDER BY length(word), word LIMIT :limit`,
      {
        prefix,
        end: prefix + LAST_CHARACTER,
        examined: share(WORDS_EXAMINED_MAX),
        test,
        limit: share(SPELLINGS_MAX),
      },
    );
    return rows.map((it) => textIn(it, "word"));
  };
  const spellings: (readonly string[])[] = [];
  for (const word of words) {
    const [initial = ""] = word;
    const withTypo = typoPattern(word);
    const completions = await find(word);
    const found =
      completions.length === 0 && withTypo !== undefined ? await find(initial, withTypo) : completions;
    spellings.push(found.length === 0 ? [word] : found);
  }
  return spellings;
}
