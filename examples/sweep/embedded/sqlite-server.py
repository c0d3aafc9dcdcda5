"""The server for SQLite: python3 sqlite-server.py FOLDER HOST PORT

It answers and stops as server.mjs does.
"""
import hashlib
import json
import math
import os
import signal
import sqlite3
import sys
import threading
from socketserver import StreamRequestHandler, ThreadingTCPServer

folder, host, port = sys.argv[1:]


def connect():
    opened = sqlite3.connect(f'{folder}/db', isolation_level=None, check_same_thread=False, cached_statements=0)
    opened.text_factory = lambda data: data.decode(errors='backslashreplace')
    opened.execute('pragma synchronous = extra')
    return opened


db = connect()
# The calls share one connection, so they run one at a time.
lock = threading.Lock()


def to_cell(value):
    """Turns a value into JSON, and replaces a long one by its start and its hash."""
    if isinstance(value, bytes):
        value = f"x'{value.hex()}'"
    if isinstance(value, (int, float)) and (abs(value) > 2**53 or not math.isfinite(value)):
        return repr(value)
    if isinstance(value, str) and len(value) > 1000:
        return f'{value[:20]}... {hashlib.md5(value.encode()).hexdigest()}'
    return value


def reopen():
    """Exits if the database does not open again, as the server does when it starts."""
    global db
    try:
        db.close()
        db = connect()
    except sqlite3.Error as error:
        print(f'Error: {error}', file=sys.stderr, flush=True)
        os._exit(1)


def stop(*_):
    with lock:
        db.close()
        os._exit(0)


# The connections of the workload races, by their paths.
sessions = {}


def call_session(method, path, body):
    if method == 'DELETE':
        if path in sessions:
            sessions.pop(path).close()
        return 'null'
    if path not in sessions:
        sessions[path] = connect()
        # Waiting for a lock would keep its holder from running, because the calls run one at a time.
        sessions[path].execute('pragma busy_timeout = 0')
    cursor = sessions[path].execute(body)
    return json.dumps(cursor.fetchall() if cursor.description else [[cursor.rowcount]])


def call(method, path, body):
    if path.startswith('session/'):
        return call_session(method, path, body)
    if method == 'POST' and path in ('sql', 'read'):
        return json.dumps([[to_cell(value) for value in row] for row in db.execute(body).fetchall()])
    if method == 'POST':
        reopen() if path == 'reopen' else db.execute('vacuum')
        return 'null'
    db.execute('create table if not exists kv (k text primary key, v text)')
    if method == 'PUT':
        db.execute('insert or replace into kv values (?, ?)', (path, body))
        return 'null'
    return (db.execute('select v from kv where k = ?', (path,)).fetchall() or [['null']])[0][0]


class Handler(StreamRequestHandler):
    """Speaks just enough HTTP. Importing http.server would make every restart in a simulation much slower."""

    def handle(self):
        for request in self.rfile:
            method, path, _ = request.decode().split()
            length = 0
            while header := self.rfile.readline().strip().lower():
                if header.startswith(b'content-length:'):
                    length = int(header.split(b':')[1])
            self.answer(method, path[1:], self.rfile.read(length).decode())

    def answer(self, method, path, body):
        try:
            with lock:
                status, text = '200 OK', call(method, path, body)
        except sqlite3.Error as error:
            status, text = '400 Rejected' if path.split('/')[0] in ('sql', 'read', 'session') else '500 Failed', str(error)
        data = text.encode()
        self.wfile.write(f'HTTP/1.1 {status}\r\nContent-Length: {len(data)}\r\n\r\n'.encode() + data)


signal.signal(signal.SIGTERM, stop)
ThreadingTCPServer.allow_reuse_address = True
ThreadingTCPServer((host, int(port)), Handler).serve_forever()
