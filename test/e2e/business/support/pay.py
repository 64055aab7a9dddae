"""Makes a payment as docs/spec/chain/wire.md specifies, without any code of this project."""
import hashlib, sys, time, urllib.request
import msgpack
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

PAY_TRANSFER = 520
BECH32 = "qpzry9x8gf2tvdw0s3jn54khce6mua7l"
BECH32M_CONSTANT = 0x2BC830A3
GENERATOR = [0x3B6A57B2, 0x26508E6D, 0x1EA119FA, 0x3D4233DD, 0x2A1462B3]


def account_id(text):
    """Returns the 20 bytes of an account id. The checksum catches typing errors."""
    values = [BECH32.index(letter) for letter in text.removeprefix("acct1")]
    checksum = 1
    for value in [c >> 5 for c in b"acct"] + [0] + [c & 31 for c in b"acct"] + values:
        top, checksum = checksum >> 25, (checksum & 0x1FFFFFF) << 5 ^ value
        for bit, term in enumerate(GENERATOR):
            checksum ^= term * (top >> bit & 1)
    if checksum != BECH32M_CONSTANT:
        sys.exit(f"invalid account id: {text}")
    return int("".join(f"{value:05b}" for value in values[:-6]), 2).to_bytes(20, "big")


def length_prefixed(text):
    return bytes([len(text.encode())]) + text.encode()


def sign(key, chain_id, operations):
    sender = key.public_key().public_bytes(Encoding.Raw, PublicFormat.Raw)
    at = time.time_ns()
    fields = [chain_id, sender, None, at, at + 30 * 10**9, operations]
    # The encoded signature field takes the last 66 bytes.
    unsigned = msgpack.packb(fields + [bytes(64)])[:-66]
    domain = length_prefixed("touchmark/v1/transaction") + length_prefixed(chain_id) + bytes(8)
    return msgpack.packb(fields + [key.sign(hashlib.sha256(domain + unsigned).digest())])


node, chain_id, recipient, cents = sys.argv[1:]
key = Ed25519PrivateKey.from_private_bytes(bytes.fromhex(sys.stdin.read().strip()))
transaction = sign(key, chain_id, [[PAY_TRANSFER, account_id(recipient), "EUR", int(cents)]])

headers = {"content-type": "application/octet-stream"}
request = urllib.request.Request(f"{node}/v1/transactions?wait=final", transaction, headers)
urllib.request.urlopen(request).close()
print(hashlib.sha256(transaction).hexdigest())
