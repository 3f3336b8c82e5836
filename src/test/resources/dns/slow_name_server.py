"""A name server at the address given. It answers a name such as 1000.any.example with 10.0.0.12, after 1,000 ms."""

import asyncio
import socket
import struct
import sys

# RFC 1035, section 4.1.
HEADER_SIZE = 12
RECURSIVE_ANSWER = 0x8180
TYPE_A_CLASS_IN = struct.pack("!HH", 1, 1)
RECORD = b"\xc0\x0c" + TYPE_A_CLASS_IN + struct.pack("!IH", 60, 4) + socket.inet_aton("10.0.0.12")
SO_RCVBUFFORCE = 33


def answer(query: bytes) -> bytes:
    question = query[HEADER_SIZE : query.index(0, HEADER_SIZE) + 5]
    records = 1 if question.endswith(TYPE_A_CLASS_IN) else 0
    return query[:2] + struct.pack("!5H", RECURSIVE_ANSWER, 1, records, 0, 0) + question + RECORD * records


def delay_seconds(query: bytes) -> float:
    first_label = query[HEADER_SIZE + 1 :][: query[HEADER_SIZE]]
    return int(first_label) / 1000


def receive() -> None:
    query, caller = server.recvfrom(512)
    loop.call_later(delay_seconds(query), server.sendto, answer(query), caller)


server = socket.socket(type=socket.SOCK_DGRAM)
server.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 32 << 20)
server.bind((sys.argv[1], 53))
loop = asyncio.new_event_loop()
loop.add_reader(server, receive)
print("listening", flush=True)
loop.run_forever()
