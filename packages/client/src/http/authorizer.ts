/** N-170: attaches a bearer token to the reads of one `Api`, and signs in when the node asks for it. */

export interface TokenNeed {
  /** False if the node also serves this request without a token, but leaves out the private parts. */
  readonly isRequired: boolean;
  /** The last token that the node rejected. A cache must not return it again. */
  readonly rejected: string | undefined;
}

/** Obtains a token for one node. Undefined continues anonymously. */
export type TokenSource = (need: TokenNeed) => Promise<string | undefined>;

/** The part of the standard `Response` that the client uses. Header names are lowercase. */
export interface FetchResponse {
  readonly status: number;
  readonly headers: Pick<Headers, "get">;
  readonly body: ReadableStream<Uint8Array> | null;
  /** Reads the body without a web stream, which is slow in Node. Leaving the loop must cancel the transfer. */
  chunks?(): AsyncIterable<Uint8Array>;
}

type Attempt<T> = (token: string | undefined) => Promise<T>;

export const UNAUTHORIZED = 401;

/** A node sends this header with every response that would be different for a signed-in caller. */
function asksForToken({ headers }: FetchResponse): boolean {
  return headers.get("www-authenticate") !== null;
}

/** Releases the connection. */
export async function discard(response: FetchResponse): Promise<void> {
  await response.body?.cancel().catch(() => undefined);
}

export class Authorizer {
  private readonly source: TokenSource;
  private token: string | undefined;
  private rejected: string | undefined;
  private pending: Promise<string | undefined> | undefined;
  /** Set when the source had no token, so that later filtered responses are not requested twice. */
  private isAnonymous = false;

  constructor(source: TokenSource) {
    this.source = source;
  }

  /**
   * After a token is rejected, the request is first repeated anonymously. Public reads therefore keep working
   * for a key that has lost its access, and never need the key.
   */
  async send<T extends { readonly response: FetchResponse }>(attempt: Attempt<T>): Promise<T> {
    const withCurrent = this.token === undefined ? undefined : await this.tryToken(attempt, this.token);
    if (withCurrent !== undefined) return withCurrent;

    const anonymous = await attempt(undefined);
    const isRequired = anonymous.response.status === UNAUTHORIZED;
    if (!asksForToken(anonymous.response) || (this.isAnonymous && !isRequired)) return anonymous;

    await discard(anonymous.response);
    const token = await this.obtain(isRequired);
    if (token === undefined) return await attempt(undefined);
    // The source may have returned a cached token that has expired, so it gets a second chance.
    return (await this.tryToken(attempt, token)) ?? (await attempt(await this.obtain(isRequired)));
  }

  /** Asks the source for a token again at the next filtered response. */
  retrySignIn(): void {
    this.isAnonymous = false;
  }

  /** Sends the request with a token. If the node rejects the token, forgets it and returns undefined. */
  private async tryToken<T extends { readonly response: FetchResponse }>(
    attempt: Attempt<T>,
    token: string,
  ): Promise<T | undefined> {
    const result = await attempt(token);
    if (result.response.status !== UNAUTHORIZED) return result;
    if (this.token === token) {
      this.token = undefined;
      this.rejected = token;
    }
    await discard(result.response);
    return undefined;
  }

  /** Concurrent requests share one call to the source. */
  private obtain(isRequired: boolean): Promise<string | undefined> {
    if (this.token !== undefined) return Promise.resolve(this.token);
    this.pending ??= this.source({ isRequired, rejected: this.rejected })
      .then((token) => {
        this.token = token;
        this.isAnonymous = token === undefined;
        return token;
      })
      .finally(() => {
        this.pending = undefined;
      });
    return this.pending;
  }
}
