package io.submarine.cluster.testing;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.stream.StreamSupport;

/**
 * Forwards all operations to the default file system. A subclass can intercept some of
 * them, and receives paths of the default file system.
 */
abstract class ForwardingFileSystem extends FileSystem {

	private static final FileSystem REAL = FileSystems.getDefault();

	private final Provider provider = new Provider();

	/** Called before a file or a directory is opened. */
	void beforeOpen(Path path) throws IOException {
	}

	FileChannel open(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) throws IOException {
		return FileChannel.open(path, options, attributes);
	}

	void createDirectory(Path path, FileAttribute<?>... attributes) throws IOException {
		REAL.provider().createDirectory(path, attributes);
	}

	void delete(Path path) throws IOException {
		REAL.provider().delete(path);
	}

	void move(Path source, Path target, CopyOption... options) throws IOException {
		REAL.provider().move(source, target, options);
	}

	<A extends BasicFileAttributes> A readAttributes(Path path, Class<A> type, LinkOption... options)
			throws IOException {
		return REAL.provider().readAttributes(path, type, options);
	}

	/** Converts a path of the default file system to a path of this one. */
	final Path wrap(Path path) {
		return (Path) Proxy.newProxyInstance(Wrapped.class.getClassLoader(), new Class<?>[] { Wrapped.class },
				(proxy, method, arguments) -> invoke(path, method, arguments));
	}

	private Object invoke(Path path, Method method, Object[] arguments) throws Throwable {
		if (method.getName().equals("getFileSystem")) {
			return this;
		}
		if (method.getName().equals("real")) {
			return path;
		}
		Object[] real = (arguments != null) ? arguments.clone() : new Object[0];
		for (int i = 0; i < real.length; i++) {
			real[i] = (real[i] instanceof Path argument) ? real(argument) : real[i];
		}
		try {
			Object result = method.invoke(path, real);
			return (result instanceof Path found) ? wrap(found) : result;
		}
		catch (InvocationTargetException ex) {
			throw ex.getCause();
		}
	}

	private static Path real(Path path) {
		return (path instanceof Wrapped wrapped) ? wrapped.real() : path;
	}

	@Override
	public FileSystemProvider provider() {
		return this.provider;
	}

	@Override
	public void close() {
		throw new UnsupportedOperationException();
	}

	@Override
	public boolean isOpen() {
		return true;
	}

	@Override
	public boolean isReadOnly() {
		return false;
	}

	@Override
	public String getSeparator() {
		return REAL.getSeparator();
	}

	@Override
	public Iterable<Path> getRootDirectories() {
		return StreamSupport.stream(REAL.getRootDirectories().spliterator(), false).map(this::wrap).toList();
	}

	@Override
	public Iterable<FileStore> getFileStores() {
		return REAL.getFileStores();
	}

	@Override
	public Set<String> supportedFileAttributeViews() {
		return REAL.supportedFileAttributeViews();
	}

	@Override
	public Path getPath(String first, String... more) {
		return wrap(REAL.getPath(first, more));
	}

	@Override
	public PathMatcher getPathMatcher(String pattern) {
		PathMatcher matcher = REAL.getPathMatcher(pattern);
		return (path) -> matcher.matches(real(path));
	}

	@Override
	public UserPrincipalLookupService getUserPrincipalLookupService() {
		return REAL.getUserPrincipalLookupService();
	}

	@Override
	public WatchService newWatchService() throws IOException {
		return REAL.newWatchService();
	}

	private interface Wrapped extends Path {

		Path real();

	}

	private final class Provider extends FileSystemProvider {

		private static final FileSystemProvider FILES = REAL.provider();

		private Path file(Path path) throws IOException {
			beforeOpen(real(path));
			return real(path);
		}

		@Override
		public String getScheme() {
			return "forwarding";
		}

		@Override
		public FileSystem newFileSystem(URI uri, Map<String, ?> environment) {
			throw new UnsupportedOperationException();
		}

		@Override
		public FileSystem getFileSystem(URI uri) {
			return ForwardingFileSystem.this;
		}

		@Override
		public Path getPath(URI uri) {
			throw new UnsupportedOperationException();
		}

		@Override
		public FileChannel newFileChannel(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
				throws IOException {
			return open(file(path), options, attributes);
		}

		@Override
		public SeekableByteChannel newByteChannel(Path path, Set<? extends OpenOption> options,
				FileAttribute<?>... attributes) throws IOException {
			return FILES.newByteChannel(file(path), options, attributes);
		}

		@Override
		public DirectoryStream<Path> newDirectoryStream(Path folder, DirectoryStream.Filter<? super Path> filter)
				throws IOException {
			DirectoryStream<Path> found = FILES.newDirectoryStream(real(folder), (path) -> filter.accept(wrap(path)));
			return new DirectoryStream<>() {

				@Override
				public Iterator<Path> iterator() {
					return StreamSupport.stream(found.spliterator(), false)
						.map(ForwardingFileSystem.this::wrap)
						.iterator();
				}

				@Override
				public void close() throws IOException {
					found.close();
				}

			};
		}

		@Override
		public void createDirectory(Path folder, FileAttribute<?>... attributes) throws IOException {
			ForwardingFileSystem.this.createDirectory(real(folder), attributes);
		}

		@Override
		public void delete(Path path) throws IOException {
			ForwardingFileSystem.this.delete(real(path));
		}

		@Override
		public void copy(Path source, Path target, CopyOption... options) throws IOException {
			FILES.copy(real(source), real(target), options);
		}

		@Override
		public void move(Path source, Path target, CopyOption... options) throws IOException {
			ForwardingFileSystem.this.move(real(source), real(target), options);
		}

		@Override
		public boolean isSameFile(Path one, Path other) throws IOException {
			return FILES.isSameFile(real(one), real(other));
		}

		@Override
		public boolean isHidden(Path path) throws IOException {
			return FILES.isHidden(real(path));
		}

		@Override
		public FileStore getFileStore(Path path) throws IOException {
			return FILES.getFileStore(real(path));
		}

		@Override
		public void checkAccess(Path path, AccessMode... modes) throws IOException {
			FILES.checkAccess(real(path), modes);
		}

		@Override
		public <V extends FileAttributeView> V getFileAttributeView(Path path, Class<V> type, LinkOption... options) {
			return FILES.getFileAttributeView(real(path), type, options);
		}

		@Override
		public <A extends BasicFileAttributes> A readAttributes(Path path, Class<A> type, LinkOption... options)
				throws IOException {
			return ForwardingFileSystem.this.readAttributes(real(path), type, options);
		}

		@Override
		public Map<String, Object> readAttributes(Path path, String attributes, LinkOption... options)
				throws IOException {
			return FILES.readAttributes(real(path), attributes, options);
		}

		@Override
		public void setAttribute(Path path, String attribute, Object value, LinkOption... options) throws IOException {
			FILES.setAttribute(real(path), attribute, value, options);
		}

	}

}
