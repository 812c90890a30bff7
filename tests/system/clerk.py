"""How one careful clerk would answer clients. The clerk keeps a block `*` and numbers
in it, by holder. The block's holder has each number that has no holder of its
own:

    claim NAME     YXDOMAIN  taken
                   REFUSED   the block around it, or a number in it, is another's
    release NAME   NXRRSET   not the client's
    move NAME TO   NXRRSET   not the client's
"""

import math
from dataclasses import dataclass

UNKNOWN = None


@dataclass
class Call:
    """One request of a client."""
    kind: str    # claim, release, move
    client: str  # OCN
    name: str    # '*' or a number
    to: str = ""           # move: OCN
    began: float = 0.0
    ended: float = math.inf
    answer: str = UNKNOWN  # RCODE
    id: bytes = b""        # of the message, in journals


def decide(held, call):
    """The clerk's answer; held: {name: OCN}, before and afterwards."""
    if call.kind == "claim":
        if call.name in held:
            return "YXDOMAIN"
        around = held if call.name == "*" else held.keys() & {"*"}
        if any(held[name] != call.client for name in around):
            return "REFUSED"
        held[call.name] = call.client
    elif held.get(call.name, held.get("*")) != call.client:
        return "NXRRSET"
    elif call.kind == "release":
        held.pop(call.name, None)
    else:
        held[call.name] = call.to
    return "NOERROR"
