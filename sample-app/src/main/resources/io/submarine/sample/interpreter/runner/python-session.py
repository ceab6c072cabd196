"""Runs Python paragraphs for an interpreter.

Each line on standard input is a JSON command that either runs code or interrupts the running code.
Paragraphs run one at a time and share one global scope.
"""
import ast
import json
import linecache
import os
import queue
import signal
import sys
import threading
import traceback

NAME = "<paragraph>"

# Move the command stream to a private file descriptor and replace standard input with the null device, so that
# neither the paragraph's code nor its child processes can consume the commands.
orders = os.fdopen(os.dup(0), encoding="utf-8")
os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
mark = json.loads(orders.readline())["mark"]
codes = queue.Queue()
running = False


def interrupt(*_):
    global running
    if running:
        running = False
        raise KeyboardInterrupt


def read_orders():
    for line in orders:
        order = json.loads(line)
        if "run" in order:
            codes.put(order["run"])
        else:
            os.kill(os.getpid(), signal.SIGINT)
    os._exit(0)  # end of input means that the parent interpreter has exited


def execute(code, scope):
    linecache.cache[NAME] = (len(code), None, code.splitlines(True), NAME)
    body = ast.parse(code, NAME).body
    last = body.pop() if body and isinstance(body[-1], ast.Expr) else None
    exec(compile(ast.Module(body, []), NAME, "exec"), scope)
    if last is not None:
        value = eval(compile(ast.Expression(last.value), NAME, "eval"), scope)
        if value is not None:
            print(repr(value))


def attempt(code, scope):
    global running
    try:
        sys.stdin = open(os.devnull)  # reopen stdin, because a call to exit() in an earlier paragraph closes it
        running = True
        execute(code, scope)
        return "ok"
    except BaseException as error:
        running = False
        trace = error.__traceback__
        while trace is not None and trace.tb_frame.f_code.co_filename != NAME:
            trace = trace.tb_next
        traceback.print_exception(type(error), error, trace)
        return "error"
    finally:
        running = False


signal.signal(signal.SIGINT, interrupt)
threading.Thread(target=read_orders, daemon=True).start()
scope = {"__name__": "__main__"}
while True:
    outcome = attempt(codes.get(), scope)
    sys.stdout.flush()
    sys.stderr.flush()
    os.write(1, f"\0{mark} {outcome}\n".encode())
