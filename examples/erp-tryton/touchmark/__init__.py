"""A Tryton module that connects one company to its Touchmark integration server."""
