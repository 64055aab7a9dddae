"""Prints the barcodes on the first page of each PDF as JSON, with the GS1 elements that biip finds in them."""
import io
import json
import subprocess
import sys

import zxingcpp
from biip.gs1_digital_link_uris import GS1DigitalLinkURI
from biip.gs1_messages import GS1Message
from PIL import Image


def describe(barcode):
    text = barcode.bytes.decode()
    parser = GS1DigitalLinkURI if text.startswith("http") else GS1Message
    elements = parser.parse(text).element_strings
    assert not any(it.gtin_error or it.sscc_error for it in elements), elements
    return {"symbology": barcode.symbology_identifier, "text": text, **{it.ai.ai: it.value for it in elements}}


def read(path):
    page = subprocess.check_output(["pdftoppm", "-gray", "-r", "203", "-l", "1", path])
    barcodes = zxingcpp.read_barcodes(Image.open(io.BytesIO(page)))
    return sorted(map(describe, barcodes), key=lambda it: it["text"])


print(json.dumps([read(path) for path in sys.argv[1:]]))
