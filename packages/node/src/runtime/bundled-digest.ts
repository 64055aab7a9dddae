/** L-1005: the bundler replaces this file with the digest of the rules that it has bundled, in hex. */
export const BUNDLED_DIGEST: string | undefined = undefined;
