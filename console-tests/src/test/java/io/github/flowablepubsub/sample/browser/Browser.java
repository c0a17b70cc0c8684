package io.github.flowablepubsub.sample.browser;

import java.awt.image.BufferedImage;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.imageio.ImageIO;
import org.jspecify.annotations.Nullable;
import org.openqa.selenium.By;
import org.openqa.selenium.ElementNotInteractableException;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.TimeoutException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.support.ui.ExpectedConditions;
import org.openqa.selenium.support.ui.WebDriverWait;

/** Headless Chromium. Each method waits for the element or text that it needs. */
public final class Browser implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofSeconds(Long.getLong("patience", 60));

    /**
     * The folder for screenshots. They go into the documentation only with {@code -Dpictures=true}, because the ids and
     * times that they show differ in each run.
     */
    private static final Path PICTURES =
            Boolean.getBoolean("pictures") ? documentation().resolve("images") : Path.of("target", "pictures");

    /** A strong reference keeps the logger, and its level, from being garbage-collected. */
    private static final Logger LOG = Logger.getLogger("org.openqa.selenium");

    private final ChromeDriver driver;
    private final WebDriverWait wait;

    private Browser(ChromeDriver driver) {
        this.driver = driver;
        this.wait = new WebDriverWait(driver, PATIENCE, Duration.ofMillis(50));
        // A dialog covers the page until its change is answered, and a refresh may redraw the focused element.
        wait.ignoring(StaleElementReferenceException.class, ElementNotInteractableException.class);
    }

    /** Returns whether Chromium and its driver are installed. */
    public static boolean isInstalled() {
        return program("chromium").isPresent() && program("chromedriver").isPresent();
    }

    /** Starts a browser. */
    public static Browser start() {
        // Silence Selenium's warning about Chromium versions that are newer than the Selenium release.
        LOG.setLevel(Level.SEVERE);
        ChromeOptions options = new ChromeOptions();
        options.setBinary(program("chromium").orElseThrow());
        // Chromium's sandbox does not work for root in a container. The browser loads only this test's pages.
        options.addArguments(
                "--headless=new",
                "--no-sandbox",
                "--disable-dev-shm-usage",
                "--disable-gpu",
                "--lang=en",
                "--window-size=1260,1300");
        ChromeDriverService service = new ChromeDriverService.Builder()
                .usingDriverExecutable(program("chromedriver").orElseThrow())
                .usingAnyFreePort()
                .build();
        return new Browser(new ChromeDriver(service, options));
    }

    /** Opens a page. */
    public void open(String url) {
        driver.get(url);
    }

    /** Fills in and submits Spring Security's login form. */
    public void logIn(String user, String password) {
        type(By.name("username"), user);
        type(By.name("password"), password + "\n");
    }

    /** Runs steps in the tab that the page has opened, closes that tab, and returns to the page. */
    public void inNewTab(Runnable steps) {
        String own = driver.getWindowHandle();
        driver.switchTo().window(wait.until(ignored -> driver.getWindowHandles().stream()
                .filter(tab -> !tab.equals(own))
                .findFirst()
                .orElse(null)));
        try {
            steps.run();
        } finally {
            driver.close();
            driver.switchTo().window(own);
        }
    }

    /** Deletes the current site's cookies, which logs the user out. */
    public void deleteCookies() {
        driver.manage().deleteAllCookies();
    }

    /** Types into a field. */
    public void type(By field, String text) {
        wait.until(ExpectedConditions.elementToBeClickable(field)).sendKeys(text);
    }

    /**
     * Clicks an element as soon as it is clickable. Retries if a refresh of the page replaces the element meanwhile.
     */
    public void click(By what) {
        wait.until(ignored -> {
            WebElement element = ExpectedConditions.elementToBeClickable(what).apply(driver);
            if (element != null) {
                element.click();
            }
            return element;
        });
    }

    /**
     * Waits until a part of the page's text matches the pattern, and returns the text.
     *
     * @throws TimeoutException if the text never matches; a screenshot is saved
     */
    public String textWith(String regex) throws IOException {
        Pattern pattern = Pattern.compile(regex, Pattern.DOTALL);
        try {
            return wait.until(ignored -> {
                String text = driver.findElement(By.tagName("body")).getText();
                return pattern.matcher(text).find() ? text : null;
            });
        } catch (TimeoutException e) {
            Files.write(Path.of("target", "failed.png"), driver.getScreenshotAs(OutputType.BYTES));
            throw e;
        }
    }

    /**
     * Tabs to the element with this text or {@code aria-label}, and presses Enter.
     *
     * @throws TimeoutException if the keyboard can't reach the element
     */
    public void enter(String name) {
        wait.until(ExpectedConditions.presenceOfElementLocated(By.tagName("body")));
        wait.until(ignored -> {
            WebElement focused = driver.switchTo().activeElement();
            if (name.equals(focused.getText()) || name.equals(focused.getDomAttribute("aria-label"))) {
                focused.sendKeys(Keys.ENTER);
                return true;
            }
            focused.sendKeys(Keys.TAB);
            return null;
        });
    }

    /** Runs a script in the page, exempt from its content security policy. */
    public @Nullable Object run(String script, Object... arguments) {
        return driver.executeScript(script, arguments);
    }

    /** Sets the viewport width in pixels, and the colour scheme ({@code light} or {@code dark}). */
    public void look(int width, String scheme) {
        look(width, 1000, scheme);
    }

    /** Sets the viewport size in pixels, and the colour scheme ({@code light} or {@code dark}). */
    public void look(int width, int height, String scheme) {
        driver.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
        driver.executeCdpCommand(
                "Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
    }

    /** Saves a screenshot of the top {@code height} pixels of the page. */
    public void picture(String name, int height) throws IOException {
        movePointerAway();
        BufferedImage page = ImageIO.read(new ByteArrayInputStream(driver.getScreenshotAs(OutputType.BYTES)));
        Files.createDirectories(PICTURES);
        BufferedImage part = page.getSubimage(0, 0, page.getWidth(), Math.min(height, page.getHeight()));
        ImageIO.write(part, "png", PICTURES.resolve(name + ".png").toFile());
    }

    /**
     * Saves full-page screenshots under {@code target/pictures} for a layout review: at phone and desktop width, in
     * light and dark mode. Does nothing without {@code -Dpictures=true}. Leaves the browser at desktop width, in light
     * mode.
     */
    public void wholePictures(String name) throws IOException {
        if (Boolean.getBoolean("pictures")) {
            movePointerAway();
            Path folder = Files.createDirectories(Path.of("target", "pictures"));
            for (int width : List.of(390, 1366)) {
                for (String scheme : List.of("dark", "light")) {
                    look(width, scheme);
                    Object picture = driver.executeCdpCommand(
                                    "Page.captureScreenshot", Map.of("captureBeyondViewport", true))
                            .get("data");
                    Files.write(
                            folder.resolve(name + "-" + width + "-" + scheme + ".png"),
                            Base64.getDecoder().decode(String.valueOf(picture)));
                }
            }
        }
        look(1366, "light");
    }

    /** Keeps hover effects out of a screenshot. */
    private void movePointerAway() {
        driver.executeCdpCommand("Input.dispatchMouseEvent", Map.of("type", "mouseMoved", "x", 0, "y", 0));
    }

    private static Path documentation() {
        Path module = Path.of("").toAbsolutePath();
        return Stream.iterate(module, Path::getParent)
                .map(folder -> folder.resolve("docs"))
                .filter(Files::isDirectory)
                .findFirst()
                .orElseThrow();
    }

    private static Optional<File> program(String name) {
        return Stream.of(Objects.requireNonNullElse(System.getenv("PATH"), "").split(File.pathSeparator))
                .map(directory -> new File(directory, name))
                .filter(File::canExecute)
                .findFirst();
    }

    @Override
    public void close() {
        driver.quit();
    }
}
