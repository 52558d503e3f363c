"""People use the installed consoles in Chromium, over TLS and with passkeys that they create there."""

import re
import subprocess
import sys
import types
import urllib.request
from typing import Any

from follow import REPOSITORY, WORK, Host, address, wait_for

sys.path.extend(str(REPOSITORY / "tests/stories" / folder) for folder in ["courts", "published_orders"])

from cases import FINDINGS
from chromium import ARGUMENTS, ChromiumTypist
from orders import NUMBER, Order, offence
from users import User

SIGN = "form[data-passkey] button"
LOGGED = ".done[role='status']"
KEY_DIGEST = (
    "openssl x509 -in console.pem -pubkey -noout | openssl pkey -pubin -outform der | openssl sha256 -binary | base64"
)


def court_order(number: int) -> Order:
    fields = {"instrument": "requisition", "legal_basis": "CPP 60-1"} | NUMBER | offence("fraud", "escroquerie")
    return Order(f"order-{number}", User("FR", number), "Give us the phone number of {account}.", fields)


def european_order() -> Order:
    law = {"instrument": "european-production-order", "legal_basis": "Regulation (EU) 2023/1543"}
    fields = law | NUMBER | offence("fraud", "oplichting")
    return Order("dutch-order", User("NL", 9), "Give us the phone number of {account}.", fields)


class Consoles(ChromiumTypist):
    """One browser, which has only the cookies and passkeys of the person who is using it."""

    def __init__(self, sites: dict[str, Host]) -> None:
        self.driver = subprocess.Popen(["chromedriver", "--port=0"], stdout=subprocess.PIPE, text=True)
        port = next(found[1] for line in self.driver.stdout if (found := re.search(r"fully on port (\d+)", line)))
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        self.browser = types.SimpleNamespace(opener=opener, origin="", home="")
        self.url, self.pictures, self.name, self.count = f"http://127.0.0.1:{port}/session", WORK, "", 0
        rules = "".join(f"MAP {name} {address(host.name)}, " for name, host in sites.items())
        keys = ",".join(host.run(KEY_DIGEST)[1].strip() for host in sites.values())
        arguments = [argument.replace("MAP *", f"{rules}MAP *") for argument in ARGUMENTS]
        options = {"args": [*arguments, "--no-sandbox", f"--ignore-certificate-errors-spki-list={keys}"]}
        self.url += "/" + self.call("", capabilities={"alwaysMatch": {"goog:chromeOptions": options}})["sessionId"]
        abilities = dict.fromkeys(["hasResidentKey", "hasUserVerification", "isUserVerified"], True)
        device = self.call("/webauthn/authenticator", protocol="ctap2", transport="internal", **abilities)
        self.device, self.person = f"/webauthn/authenticator/{device}", ""
        self.origins: dict[str, str] = {}
        self.passkeys: dict[str, list[dict[str, Any]]] = {}

    def hand_to(self, person: str) -> None:
        self.passkeys[self.person] = self.call(f"{self.device}/credentials", "GET")
        self.call(f"{self.device}/credentials", "DELETE")
        self.call("/goog/cdp/execute", cmd="Network.clearBrowserCookies", params={})
        self.person, self.browser.origin = person, self.origins[person]
        for passkey in self.passkeys.get(person, []):
            self.call(f"{self.device}/credential", **passkey | {"rpId": self.browser.origin.removeprefix("https://")})

    def find(self, selector: str, reload: str = "", part: str = "textContent") -> str:
        """Waits for an element, if necessary by loading a path again and again, and returns one of its properties."""
        script = "return document.readyState == 'complete' && document.querySelector(arguments[0])?.[arguments[1]]"

        def is_there() -> bool:
            if reload:
                self.open(reload, self.name)
            return bool(self.run(script, selector, "tagName"))

        try:
            wait_for(is_there, f"{self.person} does not find {selector}")
        except AssertionError as error:
            raise AssertionError(f"{error} on the page with {self.read()}") from error
        return self.run(script, selector, part)

    def press(self, selector: str, reload: str = "") -> None:
        """Presses a button, and waits for the next page."""
        self.find(selector, reload)
        self.run("window.pressed = document.querySelector(arguments[0])", selector)
        self.use(selector, "click")
        wait_for(lambda: self.run("return !window.pressed?.isConnected"), f"{selector} does nothing for {self.person}")

    def enrol(self, person: str, origin: str, code: str) -> str:
        """Creates a person's passkeys, and returns the command for their administrator."""
        self.origins[person] = origin
        self.hand_to(person)
        self.open("/enrol", person)
        self.fill("#code", code)
        # Each of the two passkeys is created and then tried.
        for button in ["form[action$='/enrol'] button", *[SIGN] * 4]:
            self.press(button)
        return self.find(".steps pre")

    def sign_in(self, person: str) -> None:
        self.hand_to(person)
        self.press(SIGN, "/sign-in")

    def sign(self, button: str, path: str = "") -> None:
        """Waits until a page offers a decision or a statement, and signs it there."""
        self.find(button, path)
        self.press(SIGN)
        self.find(LOGGED)

    def enter(self, order: Order) -> str:
        """Has both clerks read, enter and confirm the order on their list. Returns its request, as in `FR/ID`."""
        self.sign_in("mila")
        self.press("table.cases th a:not([href*='notice'], [href*='/requests/'])", "/")
        self.press("#new-order")
        path = self.run("return location.pathname")
        self.submit(self.type_order(path, order), "/enter", FINDINGS)
        request = self.find("a[href*='/requests/']", part="pathname")
        self.sign("button[value='transcribed']", request)
        self.sign_in("noah")
        self.sign("button[value='confirmed']", request)
        return request.removeprefix("/requests/")

    def approve(self, request: str) -> None:
        for reviewer in ["anna", "ben", "chloe", "dan", "dora", "emil", "fay", "finn"]:
            self.sign_in(reviewer)
            self.find("button[value='approve']", f"/cases/{request}")
            self.run("document.querySelectorAll('input[type=radio][value=yes]').forEach((yes) => yes.click())")
            # The note that the answers are saved moves the button.
            self.find("[data-status]:not(:empty)")
            self.sign("button[value='approve']")

    def send_answer(self, request: str) -> str:
        """Opens the records, e-mails the answer, ticks its passphrase off, and returns that."""
        self.sign_in("mila")
        self.press("form[action$='/send'] button", f"/requests/{request}")
        text = self.find("main")
        passphrase = re.search(r"\d{5}(-\d{5}){5}", text)
        assert passphrase, text
        self.press("#passphrase-given")
        return passphrase[0]
