"""Fills in the forms of the page, and runs their commands."""


def submit(page, form, **values):
    page.script("arguments[0].open = true", page.find(f"#form-{form}"))
    for name, value in values.items():
        page.type(f"#field-{form}-{name}", value)
    page.click("Continue", f"#form-{form}")


def run_it(page):
    """For a command without a dry run."""
    page.see("This command has no dry run.", "dialog[open]")
    page.click("Run it", "dialog")
    page.see("Done.", "dialog")
    page.click("Close", "dialog")
