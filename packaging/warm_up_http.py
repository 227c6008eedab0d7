"""Sends a scrape and the dashboard's first requests to the daemon that the build records for its AOT cache.

Usage: warm_up_http.py ADDRESS PORT
"""
import http.client
import sys

PAGES = ["/livez", "/metrics", "/", "/overview", "/app.bundle.js", "/app.bundle.css"]
CALLS = ["/api/fci.v1.HistoryService/ListEvents", "/api/fci.v1.OperationService/ListOperations"]
LOCAL_READ = '{"read": {"consistency": "CONSISTENCY_LOCAL"}}'


def main(address: str, port: int) -> None:
    connection = http.client.HTTPConnection(address, port, timeout=60)
    headers = {"Accept-Encoding": "gzip", "Content-Type": "application/json", "X-FCI-CSRF": "1"}
    for path in PAGES + CALLS:
        method, body = ("POST", LOCAL_READ) if path in CALLS else ("GET", None)
        connection.request(method, path, body, headers)
        response = connection.getresponse()
        response.read()
        if response.status != 200:
            sys.exit(f"{method} {path}: status {response.status}")
    connection.request("POST", "/api/fci.v1.WatchService/Watch", '{"allowStale": true}', headers)
    connection.getresponse().readline()
    connection.close()


if __name__ == "__main__":
    main(sys.argv[1], int(sys.argv[2]))
