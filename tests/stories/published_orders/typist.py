"""Types an order into the clerk's form. It uses only the fields and choices that the form shows."""

import html
import re

from browser import Browser, Page
from orders import Fields, Order


def as_list(value: str | list[str]) -> list[str]:
    return [value] if isinstance(value, str) else value


class Typist:
    """Sends the forms as a browser without scripts does."""

    def __init__(self, browser: Browser) -> None:
        self.browser = browser

    def open(self, path: str, name: str) -> Page:
        return self.browser.load(path)

    def submit(self, page: Page, action: str, given: Fields) -> Page:
        form = page.form(action)
        assert form, f"there is no form for {action} on the page with {page}"
        fields = [(name, value or "") for name, value in form["fields"] if name not in given]
        for name, values in given.items():
            choices = re.findall(rf'type="(?:radio|checkbox)" name="{name}" value="([^"]*)"', page.source)
            for value in as_list(values):
                assert not choices or value in map(html.unescape, choices), f"{name} offers only {choices}"
                fields.append((name, value))
        fields += [("step", button) for button in form["buttons"] if button]
        return self.browser.post(form["action"].removeprefix(self.browser.home), fields)

    def type_order(self, path: str, order: Order) -> Page:
        """Returns the page on which the clerk checks the answers, or the form if the order says too little."""
        page, left, instead = self.open(path, order.name), order.typed(), order.instead
        while step := re.search(r'id="open-step">(.*?)<button', page.source, re.DOTALL):
            given = {name: left.pop(name) for name in list(left) if f'name="{name}"' in step[1]}
            if not given and "We can select only a period or the last address" in step[1]:
                given, instead = instead, {}
            if not given:
                break
            page = self.submit(page, path, given)
        assert not left and not instead, f"the form has not asked for {left | instead}: {page}"
        return page
