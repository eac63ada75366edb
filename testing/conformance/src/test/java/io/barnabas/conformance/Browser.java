package io.barnabas.conformance;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import org.openqa.selenium.ElementNotInteractableException;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;

/**
 * Headless Chromium, used as a person uses it: by the texts and labels that a page shows. Each step
 * waits until it is possible. The browser reaches nothing but 127.0.0.1.
 */
final class Browser implements AutoCloseable {
  /** A name that is not the console's, and leads to 127.0.0.1 as after DNS rebinding. */
  static final String FOREIGN_HOST = "foreign.test";

  private static final long LIMIT_MS = Long.getLong("browser.limit.ms", 120_000);
  private static final long PAUSE_MS = 150;

  /** Responses that the page expects and shows. Chromium logs them as errors all the same. */
  private static final Pattern REFUSAL =
      Pattern.compile("/api/v1/\\S* - Failed to load resource: .* status of (401|403|429|50[34])");

  /** Finds what is enabled and has a label or a text; in the open dialog, if there is one. */
  private static final String FIND =
      """
      const [selector, name] = arguments;
      const namesOf = (it) =>
        [it.ariaLabel, it.labels?.[0]?.querySelector('span')?.textContent, it.textContent];
      const scope = document.querySelector('dialog[open]') ?? document;
      return [...scope.querySelectorAll(selector)]
        .filter((it) => it.checkVisibility() && it.ariaDisabled !== 'true')
        .find((it) => namesOf(it).some((each) => each?.trim() === name)) ?? null;
      """;

  /** Selenium warns that it has no DevTools classes for this Chromium. None are used. */
  private final Logger seleniumLog = Logger.getLogger("org.openqa.selenium");

  private final ChromeDriver driver;

  private Browser() {
    seleniumLog.setLevel(Level.SEVERE);
    ChromeOptions options = new ChromeOptions();
    options.setBinary(onPath("chromium"));
    options.addArguments(
        "--headless",
        "--window-size=1440,1000",
        "--hide-scrollbars",
        "--disable-gpu",
        "--disable-dev-shm-usage",
        "--disable-quic",
        "--no-first-run",
        "--no-proxy-server",
        "--disable-background-networking",
        "--disable-component-update",
        "--disable-sync",
        // Animations cost much without a GPU.
        "--force-prefers-reduced-motion",
        "--host-resolver-rules=MAP %s 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"
            .formatted(FOREIGN_HOST));
    if (System.getProperty("user.name").equals("root")) {
      // Chromium does not start as root with its sandbox.
      options.addArguments("--no-sandbox");
    }
    options.setCapability(ChromeOptions.LOGGING_PREFS, Map.of(LogType.BROWSER, "SEVERE"));
    // Given both programs, Selenium does not run its Manager, which would download them.
    ChromeDriverService service =
        new ChromeDriverService.Builder()
            .usingDriverExecutable(onPath("chromedriver"))
            .withEnvironment(Map.of("SE_OFFLINE", "true"))
            .withTimeout(Duration.ofMillis(LIMIT_MS))
            .build();
    driver = new ChromeDriver(service, options);
  }

  /** Skips the test if there is no browser, or fails it if all foreign clients are required. */
  static Browser start() throws InterruptedException {
    ForeignClient.BROWSER.mustBeInstalled();
    return new Browser();
  }

  private static File onPath(String program) {
    return Arrays.stream(System.getenv("PATH").split(File.pathSeparator, -1))
        .map(directory -> new File(directory, program))
        .filter(File::canExecute)
        .findFirst()
        .orElseThrow(() -> new IllegalStateException(program + " is not on the PATH."));
  }

  /** Loads an address anew, even if only its fragment differs from the present one. */
  void open(String url) {
    driver.get("about:blank");
    driver.get(url);
  }

  String url() {
    return Objects.requireNonNull(driver.getCurrentUrl());
  }

  /** The visible text of each element that a CSS selector finds now, with single spaces. */
  List<String> texts(String selector) {
    String all = "return [...document.querySelectorAll(arguments[0])].map((it) => it.innerText)";
    return ((List<?>) script(all, selector))
        .stream().map(text -> text.toString().replaceAll("\\s+", " ").strip()).toList();
  }

  String text() {
    return String.join(" ", texts("body"));
  }

  void awaitText(String text) throws Exception {
    awaitText("body", text);
  }

  /** Waits until one of the elements that a CSS selector finds shows a text. */
  void awaitText(String selector, String text) throws Exception {
    await(
        "%s shows '%s'".formatted(selector, text),
        () -> texts(selector).stream().anyMatch(each -> each.contains(text)));
  }

  /** Waits until the page has a heading, and no part of it is still loading. */
  void awaitLoaded() throws Exception {
    await("it is loaded", () -> !texts("h1").isEmpty() && texts("[aria-busy]").isEmpty());
  }

  /** Waits for a condition. A failure says what the page shows instead. */
  void await(String what, Await.Condition condition) throws Exception {
    try {
      Await.until(what, LIMIT_MS, PAUSE_MS, condition);
    } catch (AssertionError e) {
      throw new AssertionError(
          "%s%n%s shows: %s%nErrors: %s".formatted(e.getMessage(), url(), text(), errors()), e);
    }
  }

  /** Clicks the button, link or check box with this label or text. */
  void click(String name) throws Exception {
    use("button, a, summary, [type=checkbox]", name, WebElement::click);
  }

  /** Replaces the text of the field with this label. */
  void fill(String label, String text) throws Exception {
    use(
        "input, textarea",
        label,
        field -> field.sendKeys(Keys.chord(Keys.CONTROL, "a"), Keys.DELETE, text));
  }

  /** Chooses the option with this text in the list with this label. */
  void choose(String label, String option) throws Exception {
    use("select", label, list -> list.sendKeys(option));
  }

  private void use(String selector, String name, Consumer<WebElement> action) throws Exception {
    await(
        "'%s' can be used".formatted(name),
        () -> {
          try {
            if (driver.executeScript(FIND, selector, name) instanceof WebElement element) {
              action.accept(element);
              return true;
            }
            return false;
          } catch (StaleElementReferenceException | ElementNotInteractableException e) {
            // The page changed between finding the element and using it.
            return false;
          }
        });
  }

  /** Types on the keyboard, wherever the focus is. */
  void press(CharSequence... keys) {
    new Actions(driver).sendKeys(keys).perform();
  }

  /** The accessible name of the element that has the focus. */
  String focused() {
    return Objects.requireNonNull(driver.switchTo().activeElement().getAccessibleName());
  }

  /** Runs the body of a function in the page. It must return something; a promise is awaited. */
  Object script(String body, Object... arguments) {
    return Objects.requireNonNull(driver.executeScript(body, arguments), "the script's result");
  }

  /** The errors since the last call: exceptions, missing files and violations of the CSP. */
  List<String> errors() {
    return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
        .map(LogEntry::getMessage)
        .filter(message -> !REFUSAL.matcher(message).find())
        .toList();
  }

  /** Gives the page a size in CSS pixels. */
  void resize(int width, int height) {
    driver.executeCdpCommand(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
  }

  /**
   * Checks that the page and its dialog fit the widths of a laptop and of a phone. With {@code
   * -Dscreenshots=DIRECTORY} it also saves a picture at each width.
   */
  void fits(String picture) throws Exception {
    String directory = System.getProperty("screenshots");
    String isInView =
        """
        const dialog = document.querySelector('dialog');
        const box = (dialog ?? document.body).getBoundingClientRect();
        return box.left >= 0 && box.right <= innerWidth
          && document.documentElement.scrollWidth <= innerWidth
          && (!dialog || (box.bottom <= innerHeight && dialog.scrollWidth <= dialog.clientWidth));
        """;
    try {
      for (int width : List.of(1280, 390)) {
        resize(width, 800);
        if (directory != null) {
          screenshot(Path.of(directory, "%s-%s.png".formatted(picture, width)));
        }
        await("it fits into " + width, () -> script(isInView).equals(true));
      }
    } finally {
      resize(1280, 800);
    }
  }

  /** Sets the theme of the system, light or dark. */
  void prefer(String theme) {
    driver.executeCdpCommand(
        "Emulation.setEmulatedMedia",
        Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", theme))));
  }

  /** Saves a PNG picture of the window, once the page has been drawn again. */
  void screenshot(Path file) throws IOException {
    script("return new Promise((done) => requestAnimationFrame(() => setTimeout(done, 250, 1)))");
    Files.write(file, driver.getScreenshotAs(OutputType.BYTES));
  }

  @Override
  public void close() {
    driver.quit();
  }
}
