# The default hooks run Ruff, whose automatic fixes add type errors to the generated client.py.
post_hooks: []
