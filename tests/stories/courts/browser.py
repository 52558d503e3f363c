"""Uses a clerk's pages as a browser does: it keeps cookies, follows redirects and sends forms."""

import html.parser
import http.cookiejar
import json
import re
import urllib.error
import urllib.parse
import urllib.request

PATIENCE_SECONDS = 150


class Page(html.parser.HTMLParser):
    """A page's words, and its forms with the values that a browser would send."""

    def __init__(self, status, source):
        super().__init__()
        self.status, self.source = status, source
        self.forms, self.words, self.open_field = [], [], None
        self.feed(source)

    def __str__(self):
        return f"status {self.status}: {' '.join(self.words)[:1500]}"

    def handle_starttag(self, tag, attributes):
        attributes = dict(attributes)
        if tag == "form":
            self.forms.append({"action": "", "enctype": "", **attributes, "fields": [], "buttons": []})
        if not self.forms:
            return
        form, value = self.forms[-1], attributes.get("value") or ""
        is_sent = "checked" in attributes or attributes.get("type") not in ("checkbox", "radio", "file")
        if tag == "button":
            form["buttons"].append(value)
        elif tag == "input" and "name" in attributes and is_sent:
            form["fields"].append([attributes["name"], value])
        elif tag in ("select", "textarea"):
            self.open_field = [attributes["name"], None]
            form["fields"].append(self.open_field)
        elif tag == "option" and self.open_field and (self.open_field[1] is None or "selected" in attributes):
            self.open_field[1] = value

    def handle_endtag(self, tag):
        if tag in ("select", "textarea"):
            self.open_field = None

    def handle_data(self, data):
        if not self.open_field:
            self.words += data.split()
        elif self.lasttag == "textarea":
            self.open_field[1] = data

    def form(self, action, button=None):
        """Returns the first form whose action ends as given, and which has that button."""
        forms = (form for form in self.forms if form["action"].endswith(action))
        return next((form for form in forms if button is None or button in form["buttons"]), None)


class Browser:
    """The session of one person, who signs with the development passkey."""

    def __init__(self, origin, person):
        self.origin, self.home = origin, f"/{person}"
        cookies = urllib.request.HTTPCookieProcessor(http.cookiejar.CookieJar())
        self.opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), cookies)
        self.sign(self.load("/sign-in"), "/sign-in")

    def load(self, path, body=None, content_type="application/x-www-form-urlencoded"):
        headers = {"Origin": self.origin, "Accept-Language": "en", "Content-Type": content_type}
        request = urllib.request.Request(self.origin + self.home + path, body, headers)
        try:
            response = self.opener.open(request, timeout=PATIENCE_SECONDS)
        except urllib.error.HTTPError as refusal:
            response = refusal
        with response:
            return Page(response.status, response.read().decode(errors="replace"))

    def post(self, path, fields):
        return self.load(path, urllib.parse.urlencode(fields).encode())

    def post_multipart(self, path, fields):
        parts = "".join(f'--cut\r\nContent-Disposition: form-data; name="{name}"\r\n\r\n{value}\r\n' for name, value in fields)
        return self.load(path, f"{parts}--cut--\r\n".encode(), "multipart/form-data; boundary=cut")

    def send(self, form, given):
        """Sends a form with the given fields, and with its own values for all others."""
        own = [(name, value or "") for name, value in form["fields"] if name not in given]
        post = self.post_multipart if form["enctype"] == "multipart/form-data" else self.post
        return post(form["action"].removeprefix(self.home), own + list(given.items()))

    def submit(self, page, action, given, button=None):
        """Sends a form that the page must have, and that must be accepted."""
        form = page.form(action, button)
        assert form, f"there is no form for {action} on the page with {page}"
        reply = self.send(form, given)
        assert reply.status == 200, f"{action} was refused with {reply}"
        return reply

    def sign(self, page, action):
        challenge = re.search(r'data-challenge="([^"]+)"', page.source)
        assert challenge, f"there is nothing to sign on the page with {page}"
        assertion = self.post("/development/assertion", {"challenge": challenge[1]})
        return self.submit(page, action, json.loads(assertion.source))
