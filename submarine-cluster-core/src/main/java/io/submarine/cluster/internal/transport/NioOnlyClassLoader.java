package io.submarine.cluster.internal.transport;

import java.io.IOException;
import java.io.InputStream;

/**
 * Loads a private copy of gRPC's Netty transport that cannot see Netty's epoll classes.
 * <p>
 * The library uses only NIO. However, if the application contains Netty's epoll jars, as
 * every application with Reactor Netty does, a static initializer of gRPC loads their
 * native library. From JDK 24 on, the JVM then prints a warning about native access. gRPC
 * has no option to prevent this, and Netty's property {@code io.netty.transport.noNative}
 * would also disable epoll for the application. Netty itself and the rest of gRPC remain
 * shared with the application.
 */
final class NioOnlyClassLoader extends ClassLoader {

	private static final String EPOLL = "io.netty.channel.epoll.Epoll";

	private static final String BUILDERS = NettyGrpcBuilders.class.getName();

	static {
		registerAsParallelCapable();
	}

	private NioOnlyClassLoader(ClassLoader parent) {
		super("submarine-cluster-grpc", parent);
	}

	/**
	 * Creates the builders. Applications without epoll do not need a copy, and can load
	 * gRPC's classes from a class data archive.
	 */
	static GrpcBuilders loadBuilders(ClassLoader parent) {
		if (parent.getResource(fileOf(EPOLL)) == null) {
			return new NettyGrpcBuilders();
		}
		try {
			return new NioOnlyClassLoader(parent).loadClass(BUILDERS)
				.asSubclass(GrpcBuilders.class)
				.getConstructor()
				.newInstance();
		}
		catch (ReflectiveOperationException ex) {
			throw new IllegalStateException("Failed to load gRPC's Netty transport", ex);
		}
	}

	@Override
	protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
		if (name.equals(EPOLL)) {
			throw new ClassNotFoundException(name);
		}
		if (!name.startsWith("io.grpc.netty.") && !name.startsWith(BUILDERS)) {
			return super.loadClass(name, resolve);
		}
		synchronized (getClassLoadingLock(name)) {
			Class<?> loaded = findLoadedClass(name);
			return (loaded != null) ? loaded : copy(name);
		}
	}

	private Class<?> copy(String name) throws ClassNotFoundException {
		try (InputStream in = getParent().getResourceAsStream(fileOf(name))) {
			if (in == null) {
				throw new ClassNotFoundException(name);
			}
			byte[] bytes = in.readAllBytes();
			return defineClass(name, bytes, 0, bytes.length, getClass().getProtectionDomain());
		}
		catch (IOException ex) {
			throw new ClassNotFoundException(name, ex);
		}
	}

	private static String fileOf(String className) {
		return className.replace('.', '/') + ".class";
	}

}
