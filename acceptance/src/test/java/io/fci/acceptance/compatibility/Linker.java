package io.fci.acceptance.compatibility;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.classfile.AccessFlags;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.reflect.AccessFlag;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/// Resolves classes and members on a class path as the JVM would, without loading them. A test program links only what it
/// executes; this covers the rest. Class names are in internal form, such as `io/fci/v1/Group$Builder`.
final class Linker implements AutoCloseable {
    private final List<ZipFile> jars = new ArrayList<>();
    private final Map<String, Optional<ClassModel>> classes = new HashMap<>();
    private final Map<String, Map<String, AccessFlags>> members = new HashMap<>();

    Linker(List<Path> classPath) throws IOException {
        for (var jar : classPath) {
            jars.add(new ZipFile(jar.toFile()));
        }
    }

    /// The classes on the class path whose names begin with `prefix`.
    List<String> classes(String prefix) {
        return jars.stream().flatMap(ZipFile::stream).map(ZipEntry::getName)
                .filter(name -> name.startsWith(prefix) && name.endsWith(".class"))
                .map(name -> name.substring(0, name.length() - ".class".length())).sorted().toList();
    }

    Optional<ClassModel> find(String name) {
        return classes.computeIfAbsent(name, this::read);
    }

    /// The class, its superclasses, then its interfaces: the order in which the JVM searches for a member.
    Set<String> supertypes(String name) {
        var all = new LinkedHashSet<>(List.of(name));
        find(name).ifPresent(model -> {
            model.superclass().ifPresent(parent -> all.addAll(supertypes(parent.asInternalName())));
            model.interfaces().forEach(parent -> all.addAll(supertypes(parent.asInternalName())));
        });
        return all;
    }

    /// The declared and inherited members of a class, by name and descriptor.
    Map<String, AccessFlags> members(String name) {
        return members.computeIfAbsent(name, _ -> {
            var all = new LinkedHashMap<String, AccessFlags>();
            supertypes(name).forEach(type -> find(type).ifPresent(model -> {
                model.fields()
                        .forEach(field -> all.putIfAbsent(field.fieldName() + ":" + field.fieldType(), field.flags()));
                for (var method : model.methods()) {
                    boolean inherited = !method.methodName().equalsString("<init>")
                            && !(model.flags().has(AccessFlag.INTERFACE) && method.flags().has(AccessFlag.STATIC));
                    if (inherited || type.equals(name)) {
                        all.putIfAbsent(method.methodName() + ":" + method.methodType(), method.flags());
                    }
                }
            }));
            return all;
        });
    }

    /// The classes and members that the code of a class refers to, and that this class path lacks.
    List<String> unresolved(String name) {
        var missing = new ArrayList<String>();
        for (var entry : find(name).orElseThrow().constantPool()) {
            if (entry instanceof ClassEntry type && !isArray(type) && find(type.asInternalName()).isEmpty()) {
                missing.add(name + " needs " + type.asInternalName());
            } else if (entry instanceof MemberRefEntry member && !isArray(member.owner())
                    && !member.owner().asInternalName().startsWith("java/")
                    && !members(member.owner().asInternalName()).containsKey(member.name() + ":" + member.type())) {
                missing.add(name + " needs " + member.owner().asInternalName() + "." + member.name() + member.type());
            }
        }
        return missing;
    }

    private static boolean isArray(ClassEntry type) {
        return type.asInternalName().startsWith("[");
    }

    private Optional<ClassModel> read(String name) {
        var file = name + ".class";
        var jar = jars.stream().filter(one -> one.getEntry(file) != null).findFirst();
        try (var in = jar.isPresent()
                ? jar.get().getInputStream(jar.get().getEntry(file))
                : ClassLoader.getPlatformClassLoader().getResourceAsStream(file)) {
            return in == null ? Optional.empty() : Optional.of(ClassFile.of().parse(in.readAllBytes()));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }

    @Override
    public void close() throws IOException {
        for (var jar : jars) {
            jar.close();
        }
    }
}
