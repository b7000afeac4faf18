"""Chromium on the page of a lab's manager.  Controls are found by their visible text, as a user finds them."""
import base64
import pathlib
import shutil
import tempfile

from manager_lab import USERS
from selenium import webdriver
from selenium.common.exceptions import ElementClickInterceptedException, JavascriptException, StaleElementReferenceException, TimeoutException
from selenium.webdriver.chrome.service import Service
from selenium.webdriver.common.by import By
from selenium.webdriver.common.keys import Keys
from selenium.webdriver.support.wait import WebDriverWait

PATIENCE_S = 30
DESKTOP, PHONE = (1440, 800), (360, 740)
# A lab needs root, and Chromium has no sandbox for root.
FLAGS = ("--headless --no-sandbox --disable-gpu --disable-quic --no-first-run --disable-background-networking --disable-component-update "
         "--disable-sync --no-proxy-server --hide-scrollbars --disable-lcd-text --font-render-hinting=none --remote-debugging-pipe").split()


class Browser:
    def __init__(self, manager):
        self.manager = manager
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="browser-"))
        options = webdriver.ChromeOptions()
        options.binary_location = shutil.which("chromium")
        options.accept_insecure_certs = True
        for flag in [*FLAGS, f"--user-data-dir={self.folder}/profile"]:
            options.add_argument(flag)
        self.driver = webdriver.Chrome(service=Service(shutil.which("chromedriver")), options=options)
        self.devtools("Browser.setDownloadBehavior", behavior="allow", downloadPath=str(self.folder))
        self.resize(DESKTOP)

    def close(self):
        self.driver.quit()
        shutil.rmtree(self.folder, ignore_errors=True)

    def devtools(self, method, **parameters):
        return self.driver.execute_cdp_cmd(method, parameters)

    def script(self, code, *arguments):
        return self.driver.execute_script(code, *arguments)

    def resize(self, size):
        self.devtools("Emulation.setDeviceMetricsOverride", width=size[0], height=size[1], deviceScaleFactor=1, mobile=False)

    def prefer(self, scheme):
        self.devtools("Emulation.setEmulatedMedia", features=[{"name": "prefers-color-scheme", "value": scheme}])
        self.find(f"html[data-theme={scheme}]")

    def wait(self, condition, what):
        passing = (StaleElementReferenceException, JavascriptException, ElementClickInterceptedException)
        try:
            return WebDriverWait(self.driver, PATIENCE_S, 0.1, passing).until(lambda _: condition())
        except TimeoutException:
            raise AssertionError(f"{what} did not appear at {self.driver.current_url}:\n{self.text()}\n{self.errors()}") from None

    def texts(self, selector):
        return self.script("return [...document.querySelectorAll(arguments[0])].map((e) => e.innerText ?? e.textContent)", selector)

    def text(self, selector="body"):
        return " ".join(" ".join(self.texts(selector)).split())

    def find(self, selector):
        return self.wait(lambda: self.driver.find_element(By.CSS_SELECTOR, selector), selector)

    def see(self, text, selector="body"):
        self.wait(lambda: text in self.text(selector), f'"{text}" in {selector}')

    def card(self, group, node, tone="run"):
        return self.find(f'.card.{tone}[data-group="{group}"][data-node="{node}"]')

    def click(self, label, within="body"):
        """Clicks the control with this text, or else the first one that contains the text."""
        def attempt():
            control = self.script("""const [label, within] = arguments;
                const all = [...document.querySelectorAll(`${within} :is(a, button:enabled, summary, option, label)`)];
                return all.find((e) => e.innerText.trim() === label) ?? all.find((e) => e.innerText.includes(label));""", label, within)
            return control and not control.click()
        self.wait(attempt, f'the control "{label}"')

    def type(self, selector, text):
        self.find(selector).send_keys(Keys.CONTROL, "a", Keys.NULL, text)

    def press(self, *keys):
        webdriver.ActionChains(self.driver).send_keys(*keys).perform()

    def go(self, view):
        self.script("location.hash = arguments[0]", f"#/{view}")

    def open_login(self, node="node1"):
        self.manager.wait_alive(node)
        self.driver.get("about:blank")
        self.devtools("Network.clearBrowserCookies")
        self.driver.get(self.manager.urls[node])

    def log_in(self, role, password=None):
        self.type("[name=user]", USERS[role])
        self.type("[name=password]", (password or self.manager.password) + Keys.ENTER)

    def visit(self, role):
        self.open_login()
        self.log_in(role)
        self.see("Live from node1")

    def confirm(self, dry_run=""):
        """Reads the dry run in the dialog, runs the command, and closes the dialog."""
        self.see("Dry run. Nothing has been done yet.", "dialog[open]")
        self.see(dry_run, "dialog .output")
        self.click("Run it", "dialog")
        self.see("Done.", "dialog")
        self.click("Close", "dialog")

    def downloaded(self, name):
        path = self.folder / name
        self.wait(lambda: path.exists() and path.stat().st_size, f"the download {name}")
        return path

    def errors(self):
        """Exceptions and violations of the Content-Security-Policy since the last call."""
        return [entry["message"] for entry in self.driver.get_log("browser") if entry["level"] == "SEVERE" and entry["source"] != "network"]

    def settle(self):
        self.wait(lambda: self.script("""return new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(() =>
            done(!document.getAnimations().length && !document.querySelector('[aria-busy]')))))"""), "a page at rest")

    def screenshot(self, path):
        size = self.devtools("Page.getLayoutMetrics")["cssContentSize"]
        path.write_bytes(base64.b64decode(self.devtools("Page.captureScreenshot", captureBeyondViewport=True, clip={**size, "scale": 1})["data"]))
