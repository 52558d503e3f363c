"""Asks a witness to cosign, as logs do that feed their witnesses by `aics-witness`.

    ask_witness.py ADDRESS KEY LOG CHECKPOINT..

LOG is a folder with the log's tiles. Says for each checkpoint `cosigned`, or the status of the refusal.
"""

import sys
from pathlib import Path

from aics_tlog import FileSystemTileReader, consistency_proof_from_tiles
from aics_witness.feeder import WitnessClient, WitnessRejected

address, key, log, *checkpoints = sys.argv[1:]
tiles = FileSystemTileReader(log)


def proof(old, new):
    return consistency_proof_from_tiles(tiles, old, new)


with WitnessClient(address, key) as witness:
    for checkpoint in checkpoints:
        try:
            # It verifies the cosignature, too.
            witness.submit(Path(checkpoint).read_bytes(), proof)
            print("cosigned")
        except WitnessRejected as refused:
            print(refused.status)
