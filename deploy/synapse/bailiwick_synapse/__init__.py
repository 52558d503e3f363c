"""Stores a Synapse server's IP addresses and phone numbers in Bailiwick (docs/backends/synapse.md).

An event takes this path:

    module.py, sessions.py, numbers.py    notice what a user did
    events.py                             says it in the edge's terms
    addresses.py                          leaves out the addresses of bridges and bots
    queue.py, folder.py                   keep it on disk
    sender.py, edge.py                    deliver it, and have the queue erase it

Only the first line, internals.py and backfill.py know Synapse. A connector for another messenger can copy the rest.
"""

from .module import Bailiwick

__all__ = ["Bailiwick"]
