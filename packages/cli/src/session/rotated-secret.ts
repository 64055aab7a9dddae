/** An invitation to a network or to a channel holds only the secret of the genesis. */
export const SECRET_ROTATED =
  "The ledger secret has been rotated. Also send your node's config/ledger.secret, encrypted. The new node needs it for `touchmark node secret install`.";
