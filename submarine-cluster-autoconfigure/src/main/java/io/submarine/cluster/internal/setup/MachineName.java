package io.submarine.cluster.internal.setup;

import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.file.RetryingFiles;

import org.springframework.util.StringUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Obtains the name of this machine from the operating system. The JDK offers only
 * {@code InetAddress.getLocalHost()}, which also resolves the name. That lookup takes
 * five seconds on many Macs.
 */
public final class MachineName {

	private static final Path KERNEL_FILE = Path.of("/proc/sys/kernel/hostname");

	/** The name is cached only where obtaining it requires a process. */
	private static final SingletonSupplier<String> FROM_COMMAND = SingletonSupplier.of(() -> outputOf("/bin/hostname"));

	private MachineName() {
	}

	/**
	 * Returns the name of this machine without resolving it.
	 */
	public static String get() {
		try {
			return RetryingFiles.readString(KERNEL_FILE).strip();
		}
		catch (IOException ex) {
			// Only Linux has the file, and only Windows has the variable.
			String name = System.getenv("COMPUTERNAME");
			return StringUtils.hasText(name) ? name : FROM_COMMAND.obtain();
		}
	}

	static String outputOf(String... command) {
		try (InputStream output = new ProcessBuilder(command).redirectError(Redirect.DISCARD)
			.start()
			.getInputStream()) {
			String name = new String(output.readAllBytes(), StandardCharsets.UTF_8).strip();
			if (name.isEmpty()) {
				throw new IOException(command[0] + " printed nothing");
			}
			return name;
		}
		catch (IOException ex) {
			Loggers.get(MachineName.class)
				.info("Cannot determine the name of this machine, so the member directory shows it as 'unknown-host'. Cause: {}",
						ex.getMessage());
			return "unknown-host";
		}
	}

}
