"""A line between registrars that breaks: a TCP relay on loopback which passes
so many bytes back to who has connected, and then cuts, or holds its breath."""

import base64
import socket
import threading

import bed

INVITATION_PORT = 102  # where the port stands, src/cluster/wire/join.h


class Relay:
    """To a port; .port is the other end."""

    def __init__(self, target, most=None, cuts=True):
        self.target = target
        self.most = most     # bytes back of each connection; None: all
        self.cuts = cuts     # else nothing more comes, and it stays open
        self.passed = []     # bytes back, of each connection that got any
        self.is_held = threading.Event()
        self.listener = socket.create_server((bed.LOOPBACK, 0))
        self.port = self.listener.getsockname()[1]
        threading.Thread(target=self._accept, daemon=True).start()

    def _accept(self):
        while True:
            try:
                near, _ = self.listener.accept()
            except OSError:
                return
            try:
                far = socket.create_connection((bed.LOOPBACK, self.target))
            except OSError:  # nobody is there, or not now
                near.close()
                continue
            for job in ((near, far, None), (far, near, self.most)):
                threading.Thread(target=self._pass, args=job,
                                 daemon=True).start()

    def _pass(self, source, sink, most):
        is_back = source.getpeername()[1] == self.target
        done = 0
        try:
            while most is None or done < most:
                data = source.recv(65536 if most is None else
                                   min(65536, most - done))
                if not data:
                    break
                sink.sendall(data)
                done += len(data)
            else:
                self.is_held.set()
                if not self.cuts:
                    return  # both stay open
        except OSError:
            pass
        if is_back:
            self.passed.append(done)
        for end in (source, sink):
            try:
                end.shutdown(socket.SHUT_RDWR)
            except OSError:
                pass

    def through(self, invitation):
        """The same invitation, with the relay's port for the inviter's."""
        data = bytearray(base64.urlsafe_b64decode(
            invitation + "=" * (-len(invitation) % 4)))
        data[INVITATION_PORT:INVITATION_PORT + 2] = self.port.to_bytes(2,
                                                                      "big")
        return base64.urlsafe_b64encode(data).decode().rstrip("=")

    def close(self):
        self.listener.close()
