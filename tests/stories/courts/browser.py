"""Uses a clerk's pages as a browser does: it keeps cookies, follows redirects and sends forms."""

import html.parser
import http.cookiejar
import json
import re
import urllib.error
import urllib.parse
import urllib.request
from typing import Any

PATIENCE_SECONDS = 150
URL_ENCODED = "application/x-www-form-urlencoded"

# A form's attributes, with its "fields", the values of its "buttons", and the fields that its "presses" add.
Form = dict[str, Any]
Fields = dict[str, str] | list[tuple[str, str]]


class Page(html.parser.HTMLParser):
    """A page's words, and its forms with the values that a browser would send."""

    def __init__(self, status: int, source: str) -> None:
        super().__init__()
        self.status, self.source = status, source
        self.forms, self.words, self.open_field = [], [], None
        # The text of each button that has an id.
        self.labels = dict(re.findall(r'<button [^>]*?\bid="([^"]+)"[^>]*>([^<]*)', source))
        self.feed(source)

    def __str__(self) -> str:
        return f"status {self.status}: {' '.join(self.words)[:1500]}"

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        attributes = dict(attrs)
        if tag == "form":
            self.forms.append({"action": "", "enctype": "", **attributes, "fields": [], "buttons": [], "presses": {}})
        if not self.forms:
            return
        form, value = self.forms[-1], attributes.get("value") or ""
        is_sent = "checked" in attributes or attributes.get("type") not in ("checkbox", "radio", "file")
        if tag == "button":
            form["buttons"].append(value)
            form["presses"][attributes.get("id", "")] = {attributes["name"]: value} if "name" in attributes else {}
        elif tag == "input" and "name" in attributes and is_sent:
            form["fields"].append([attributes["name"], value])
        elif tag in ("select", "textarea"):
            self.open_field = [attributes["name"], None]
            form["fields"].append(self.open_field)
        elif tag == "option" and self.open_field and (self.open_field[1] is None or "selected" in attributes):
            self.open_field[1] = value

    def handle_endtag(self, tag: str) -> None:
        if tag in ("select", "textarea"):
            self.open_field = None

    def handle_data(self, data: str) -> None:
        if not self.open_field:
            self.words += data.split()
        elif self.lasttag == "textarea":
            self.open_field[1] = data

    def form(self, action: str, button: str | None = None) -> Form | None:
        """Returns the first form whose action ends as given, and which has that button."""
        forms = (form for form in self.forms if form["action"].endswith(action))
        return next((form for form in forms if button is None or button in form["buttons"]), None)


class Browser:
    """The session of one person, who signs with the development passkey."""

    def __init__(self, origin: str, person: str) -> None:
        self.origin, self.home = origin, f"/{person}"
        cookies = urllib.request.HTTPCookieProcessor(http.cookiejar.CookieJar())
        self.opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), cookies)
        self.sign(self.load("/sign-in"), "/sign-in")

    def load(self, path: str, body: bytes | None = None, content_type: str = URL_ENCODED) -> Page:
        headers = {"Origin": self.origin, "Accept-Language": "en", "Content-Type": content_type}
        request = urllib.request.Request(self.origin + self.home + path, body, headers)
        try:
            response = self.opener.open(request, timeout=PATIENCE_SECONDS)
        except urllib.error.HTTPError as refusal:
            response = refusal
        with response:
            return Page(response.status, response.read().decode(errors="replace"))

    def post(self, path: str, fields: Fields) -> Page:
        return self.load(path, urllib.parse.urlencode(fields).encode())

    def post_multipart(self, path: str, fields: list[tuple[str, str]]) -> Page:
        head = "--cut\r\nContent-Disposition: form-data"
        parts = "".join(f'{head}; name="{name}"\r\n\r\n{value}\r\n' for name, value in fields)
        return self.load(path, f"{parts}--cut--\r\n".encode(), "multipart/form-data; boundary=cut")

    def send(self, form: Form, given: dict[str, str]) -> Page:
        """Sends a form with the given fields, and with its own values for all others."""
        own = [(name, value or "") for name, value in form["fields"] if name not in given]
        post = self.post_multipart if form["enctype"] == "multipart/form-data" else self.post
        return post(form["action"].removeprefix(self.home), own + list(given.items()))

    def submit(self, page: Page, action: str, given: dict[str, str], button: str | None = None) -> Page:
        """Sends a form that the page must have, and that must be accepted."""
        form = page.form(action, button)
        assert form, f"there is no form for {action} on the page with {page}"
        reply = self.send(form, given)
        assert reply.status == 200, f"{action} was refused with {reply}"
        return reply

    def press(self, page: Page, button: str, given: dict[str, str]) -> Page:
        """Presses the button with this id, which the page must have. Its form must be accepted."""
        form = next((form for form in page.forms if button in form["presses"]), None)
        assert form, f"there is no button '{button}' on the page with {page}"
        reply = self.send(form, form["presses"][button] | given)
        assert reply.status == 200, f"'{button}' was refused with {reply}"
        return reply

    def sign(self, page: Page, action: str) -> Page:
        challenge = re.search(r'data-challenge="([^"]+)"', page.source)
        assert challenge, f"there is nothing to sign on the page with {page}"
        assertion = self.post("/development/assertion", {"challenge": challenge[1]})
        return self.submit(page, action, json.loads(assertion.source))
